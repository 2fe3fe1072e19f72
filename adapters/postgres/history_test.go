package postgres_test

import (
	"context"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// The job has lost only its first lease, so it is no suspect.
// Rules: ACK-4.5, PG-6.10
func TestOptimisticTurnLeavesALostLeaseToAUsualOne(t *testing.T) {
	p := pausingProgram(t, direct(t).(place), false)
	p.consumeUntil("SELECT count(*) = 4 FROM ack WHERE subscription = 's'", 2, func(context.Context, app.Delivery) error { return nil })
	const want = "1 1 lost worker"
	if got := p.query("SELECT string_agg(concat_ws(' ', item, attempt, kind, owner), ', ') FROM tundish_failure"); got != want {
		t.Errorf("the history is %q, want %q", got, want)
	}
}

// Each update would leave a dead row behind.
// Rules: ACK-4.9
func TestARepeatedPostponementWritesNothing(t *testing.T) {
	p := pausingProgram(t, direct(t).(place), false)
	rowAfter := func(reason string, now int64) string {
		failure := inbox.Lease{Subscription: "s", Item: 2, Owner: "worker", Attempts: 1}.Failure(reason, now)
		failure.Kind = inbox.Postponed
		if err := p.store.Update(t.Context(), func(w storage.Writer) error { return w.AddFailure(failure) }); err != nil {
			t.Fatal(err)
		}
		return p.query("SELECT string_agg(ctid::text, ' ') FROM tundish_failure")
	}
	first := rowAfter("quota", 1)
	if again := rowAfter("quota", 2); again != first {
		t.Errorf("the row has moved from %s to %s", first, again)
	}
	if rowAfter("outage", 3) == first {
		t.Error("another reason was not stored")
	}
}

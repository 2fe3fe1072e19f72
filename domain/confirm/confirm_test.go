package confirm

import (
	"errors"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

const changed, unchanged = true, false

// Rules: WEB-3.9
func TestVersionOfAJob(t *testing.T) {
	since := func(seen jobs.Delivery) func(string, bool, func(*jobs.Delivery)) {
		return table.Of(t, seen, func(present jobs.Delivery) bool { return errors.Is(OfJob(seen).Check(OfJob(present)), ErrChanged) })
	}

	check := since(jobs.Delivery{Subscription: "night", State: jobs.Running, Owner: "ann", Attempts: 1, Round: 1, At: 100, Until: 160})
	check("nothing has happened", unchanged, nil)
	check("its lease is renewed", unchanged, func(d *jobs.Delivery) { d.At, d.Until = 150, 210 })
	check("it has died", changed, func(d *jobs.Delivery) { d.State = jobs.Dead })
	check("its next attempt runs", changed, func(d *jobs.Delivery) { d.Attempts = 2 })
	check("another worker runs it", changed, func(d *jobs.Delivery) { d.Owner = "bob" })
	check("it runs again after a postponement", changed, func(d *jobs.Delivery) { d.Failures = 1 })
	check("it runs again after an unpark", changed, func(d *jobs.Delivery) { d.Round = 2 })
	check("it is another subscription's", changed, func(d *jobs.Delivery) { d.Subscription = "day" })

	check = since(jobs.Delivery{Subscription: "night", State: jobs.Retrying, Attempts: 1, Round: 1, Error: "first"})
	check("it has failed again", unchanged, func(d *jobs.Delivery) { d.Attempts, d.Failures, d.Error = 2, 2, "second" })
	check("it has lost a lease", unchanged, func(d *jobs.Delivery) { d.Attempts, d.Owner = 2, "ann" })
	check("it runs", changed, func(d *jobs.Delivery) { d.State = jobs.Running })
	check("it has died and been unparked", changed, func(d *jobs.Delivery) { d.Round = 2 })
}

// Rules: WEB-3.9
func TestVersionOfAJobToCancel(t *testing.T) {
	since := func(seen jobs.Delivery) func(string, bool, func(*jobs.Delivery)) {
		return table.Of(t, seen, func(present jobs.Delivery) bool { return OfJobToCancel(seen) != OfJobToCancel(present) })
	}

	check := since(jobs.Delivery{State: jobs.Waiting, Round: 1})
	check("its first attempt runs", changed, func(d *jobs.Delivery) { d.State, d.Attempts = jobs.Running, 1 })

	check = since(jobs.Delivery{State: jobs.Running, Attempts: 1, Round: 1})
	check("its first attempt has failed", changed, func(d *jobs.Delivery) { d.State, d.Failures = jobs.Retrying, 1 })
	check("its second attempt runs", changed, func(d *jobs.Delivery) { d.Attempts, d.Failures = 2, 1 })

	check = since(jobs.Delivery{State: jobs.Retrying, Attempts: 1, Round: 1, Failures: 1})
	check("it runs again", unchanged, func(d *jobs.Delivery) { d.State, d.Attempts, d.Owner = jobs.Running, 2, "ann" })
	check("it runs again after a postponement", unchanged, func(d *jobs.Delivery) { d.State = jobs.Running })
	check("it runs again after an unrecorded failure", unchanged, func(d *jobs.Delivery) { d.State, d.Attempts, d.Failures = jobs.Running, 2, 0 })
	check("it has died", changed, func(d *jobs.Delivery) { d.State = jobs.Dead })
	check("it is done", changed, func(d *jobs.Delivery) { d.State = jobs.Done })
	check("it runs again after an unpark", changed, func(d *jobs.Delivery) { d.State, d.Round = jobs.Running, 2 })
}

// Rules: WEB-3.9
func TestVersionOfAJobCoversEachSubscription(t *testing.T) {
	night, day := jobs.Delivery{Subscription: "night", State: jobs.Waiting}, jobs.Delivery{Subscription: "day", State: jobs.Waiting}
	done := jobs.Delivery{Subscription: "day", State: jobs.Done}
	versions := map[Version]bool{"": true, OfJob(): true, OfJob(night): true, OfJob(night, day): true, OfJob(night, done): true}
	if len(versions) != 5 {
		t.Errorf("got %d different versions, want 5", len(versions))
	}
}

// Rules: WEB-3.9
func TestVersionOfAPrompt(t *testing.T) {
	since := func(seen outbox.Entry) func(string, bool, func(*outbox.Entry)) {
		return table.Of(t, seen, func(present outbox.Entry) bool { return OfPrompt(seen) != OfPrompt(present) })
	}
	later := time.Unix(2000, 0)

	check := since(outbox.Entry{ID: "a", Status: outbox.StatusError, Unknown: true, AttemptNo: 2, FailedNo: 1, Attempts: 1, LastAttemptAt: time.Unix(1000, 0)})
	check("a check was inconclusive", unchanged, func(e *outbox.Entry) {
		e.Version, e.VerifyAttempts, e.NextAttemptAt, e.LastError, e.Reason = 7, 3, later, "timeout", outbox.ReasonUnverifiable
	})
	check("it has certainly failed", changed, func(e *outbox.Entry) { e.Unknown = false })
	check("it is being verified", changed, func(e *outbox.Entry) { e.Status = outbox.StatusVerifying })
	check("it was sent again", changed, func(e *outbox.Entry) { e.AttemptNo = 3 })
	check("it was sent again under the same number", changed, func(e *outbox.Entry) { e.LastAttemptAt = later })
	check("it is another prompt", changed, func(e *outbox.Entry) { e.ID = "b" })

	check = since(outbox.Entry{Status: outbox.StatusPending})
	check("its workspace is paused", unchanged, func(e *outbox.Entry) { e.Status, e.ParkedFrom = outbox.StatusParked, outbox.StatusPending })
	check("its first send has failed", changed, func(e *outbox.Entry) { e.AttemptNo, e.FailedNo, e.Attempts = 1, 1, 1 })

	check = since(outbox.Entry{Status: outbox.StatusPending, AttemptNo: 1, FailedNo: 1, Attempts: 1})
	check("another send has failed", unchanged, func(e *outbox.Entry) { e.AttemptNo, e.FailedNo, e.Attempts, e.LastAttemptAt = 2, 2, 2, later })
	check("it was resent, and has failed again", changed, func(e *outbox.Entry) { e.AttemptNo, e.FailedNo = 3, 3 })

	check = since(outbox.Entry{Status: outbox.StatusPending, AttemptNo: 1, TransientFails: 1})
	check("its receiver is still unavailable", unchanged, func(e *outbox.Entry) { e.TransientFails, e.LastAttemptAt = 2, later })
}

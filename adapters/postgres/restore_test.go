package postgres_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: PG-16.1
func TestARunningWorkerGoesOnOncePrepareHasRepairedItsFunctions(t *testing.T) {
	const functions = "ROUTINE @.tundish_open, @.tundish_group_commit, @.tundish_publish, @.tundish_take_turn, @.tundish_put_acks"
	for name, loss := range map[string]struct{ statement, advice string }{
		"dropped": {"DROP " + functions, "' prepare"},
		"revoked": {"REVOKE EXECUTE ON " + functions + " FROM PUBLIC", "the role lacks a right"},
	} {
		t.Run(name, func(t *testing.T) {
			owner := direct(t).(place)
			owner.subscribeWorker(t)
			member := owner.asMember(t)
			member.withInbox(t, func(in *app.Inbox, _ storage.Store) error {
				return handleTwoJobs(t.Context(), in, func() {
					owner.runScript(t, loss.statement)
					other := openPatiently(t, member.address)
					defer other.Close()
					if err := insert(t, other); !strings.Contains(fmt.Sprint(err), loss.advice) {
						t.Errorf("got %v, want the advice %q", err, loss.advice)
					}
					owner.prepare(t)
				})
			})
		})
	}
}

// handleTwoJobs runs one worker, and calls meanwhile while the first job is being handled. It fails
// unless both jobs are acked.
func handleTwoJobs(ctx context.Context, in *app.Inbox, meanwhile func()) error {
	for range 2 {
		if _, err := in.Publish(ctx, app.Message{Queue: "q", Payload: []byte("1")}); err != nil {
			return err
		}
	}

	working, stop := context.WithCancel(ctx)
	defer stop()
	started, resume, ended := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	go func() {
		consumer := app.Consumer{Subscription: "s", Log: slog.New(slog.DiscardHandler)}
		ended <- in.Consume(working, consumer, func(_ context.Context, d app.Delivery) error {
			if d.ID == 1 {
				close(started)
				<-resume
			} else {
				stop()
			}
			return nil
		})
	}()
	select {
	case <-started:
	case err := <-ended:
		return fmt.Errorf("the worker ended before its first job: %w", err)
	}
	meanwhile()
	close(resume)
	if err := <-ended; err != nil {
		return err
	}

	return in.List(ctx, app.List{Queue: "q", Unacked: true, Limit: 1}, func(v app.ItemView) error {
		return fmt.Errorf("item %d is not acked", v.ID)
	})
}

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

// A worker remembers that the optional SQL functions exist. A backup from an earlier release lacks
// them, and after a restore only the owner may be allowed to call them.
// Rules: PG-6.8
func TestARunningWorkerOutlastsTheLossOfItsFunctions(t *testing.T) {
	const functions = "ROUTINE S.opening_2, S.group_commit_3, S.publish_items_4, S.take_turn_3, S.next_heads, S.leases_on, S.put_leases, S.put_acks"
	for name, loss := range map[string]string{
		"dropped":  "DROP " + functions,
		"of 0.7.0": "DROP ROUTINE S.group_commit_3, S.facts_2, S.bindings_2",
		"no table": "DROP TABLE S.request",
		"revoked":  "REVOKE EXECUTE ON " + functions + " FROM PUBLIC",
	} {
		t.Run(name, func(t *testing.T) {
			owner := direct(t).(place)
			owner.subscribeWorker(t)
			owner.asMember(t).withInbox(t, func(in *app.Inbox, _ storage.Store) error {
				return handleTwoJobs(t.Context(), in, func() {
					owner.server.Query(t, strings.ReplaceAll(loss, "S.", owner.schema+"."))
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

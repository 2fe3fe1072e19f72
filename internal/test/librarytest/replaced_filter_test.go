package librarytest

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// logLines calls a function with each line that a logger writes.
type logLines func(line string)

func (f logLines) Write(line []byte) (int, error) {
	f(string(line))
	return len(line), nil
}

// The first handler replaces the filter and fails, so the turn that stores its result could take a retry or a new job.
//
// Rules: LIB-2.15
func TestWorkerWaitsForItsFilterOnBothStores(t *testing.T) {
	const own = ".payload > 0"
	for name, row := range map[string]struct {
		worker         tundish.Consumer
		fitting, unfit string
	}{
		"its own filter":    {tundish.Consumer{Queue: "q", Filter: own}, own, ".payload >= 0"},
		"no filter":         {tundish.Consumer{Queue: "q"}, "", ".payload > 9"},
		"the stored filter": {tundish.Consumer{}, own, ".amount > 0"},
	} {
		t.Run(name, func(t *testing.T) {
			onBoth(t, func(t *testing.T, database string) {
				box := open(t, database)
				ctx, stop := context.WithTimeout(t.Context(), time.Minute)
				defer stop()
				storeFilter := func(filter string) {
					change := ruleflags.Change{Names: []string{"filter"}, Values: inbox.Rules{Filter: filter}}
					must(app.InternalOf(box.Inbox).ChangeRules(ctx, "jobs", "", change, nil))
				}
				rules := inbox.Rules{Queue: "q", Filter: row.fitting, Share: inbox.One, Consume: inbox.OnAck}
				must(box.Subscribe(ctx, app.Subscribe{Name: "jobs", Subscriber: "worker", Rules: &rules}))
				must(box.Publish(ctx, message("q", "1")))
				must(box.Publish(ctx, message("q", "2")))

				var events []string
				worker := row.worker
				worker.Subscription = "jobs"
				worker.Backoff = func(int) time.Duration { return 0 }
				worker.Log = slog.New(slog.NewTextHandler(logLines(func(line string) {
					if strings.Contains(line, "level=ERROR") {
						events = append(events, "error")
						storeFilter(row.fitting)
					}
				}), nil))
				check(box.Consume(ctx, worker, func(context.Context, tundish.Delivery) error {
					if events = append(events, "job"); len(events) == 1 {
						storeFilter(row.unfit)
						return errors.New("not yet")
					}
					if len(events) == 4 {
						stop()
					}
					return nil
				}))

				equal(t, "the events", events, []string{"job", "error", "job", "job"})
			})
		})
	}
}

// Rules: CMD-2.16
func TestWarningOfAKeptRuleNamesTheDatabase(t *testing.T) {
	database := filepath.Join(t.TempDir(), "t.db")
	box := open(t, database)
	must(app.InternalOf(box.Inbox).StartWorker(t.Context(), tundish.Consumer{Subscription: "jobs", Queue: "q", Filter: ".key"}))

	var warnings string
	rules := inbox.Rules{Queue: "q"}
	must(box.Subscribe(t.Context(), app.Subscribe{Name: "jobs", Subscriber: "worker", Rules: &rules, Warn: func(line string) { warnings += line }}))

	if want := `run tundish --db "` + database + `" subscribe jobs --filter ''`; !strings.Contains(warnings, want) {
		t.Errorf("%q lacks %q", warnings, want)
	}
}

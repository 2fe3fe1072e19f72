package shoptest

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/tundishtest"
)

func move(from, to *tundish.Inbox) {
	var export bytes.Buffer
	must(from.Export(context.Background(), app.Export{}, &export))
	must(to.Import(context.Background(), bytes.NewReader(export.Bytes())))
}

// Rules: CARE-7.7, CARE-8.5
func TestRunThatBecomesDueDuringAMoveComesLate(t *testing.T) {
	for name, startsTooEarly := range map[string]bool{"into a new inbox": false, "into one that the service has already opened": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				from, to, start := tundishtest.Open(t, tundish.Options{}), tundishtest.Open(t, tundish.Options{}), time.Now()
				publishFor(from, time.Minute, "k", every(week))
				time.Sleep(week)
				if startsTooEarly {
					publishFor(to, time.Minute, "k", every(week))
				}

				move(from, to)
				publishFor(to, time.Minute, "k", every(week))

				equal(t, "the runs", runsSince(to, start), "168h0m0s")
				equal(t, "the next run", listedSince(to, "", start), "reports/k at 336h0m0s")
			})
		})
	}
}

// Rules: CARE-7.7
func TestPeriodicJobOfAReleaseMovesBeforeItsNextCall(t *testing.T) {
	folder := releasedService(t)
	synctest.Test(t, func(t *testing.T) {
		due := time.Date(2040, 1, 1, 0, 0, 0, 0, time.UTC)
		time.Sleep(time.Until(due.Add(time.Hour)))
		to := tundishtest.Open(t, tundish.Options{})

		move(openShop(t, folder).Inbox, to)
		publishFor(to, time.Minute, "yearly", every(52*week))

		equal(t, "the missed run", runsSince(to, due), "0s")
	})
}

package app_test

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

const daySeconds = inbox.DedupeTTL

// remind publishes a message to q that waits for so many seconds.
func (h *house) remind(dedupe string, seconds int64) app.Published {
	h.Helper()
	done, err := h.Publish(h.Context(), app.Message{Queue: "q", Payload: []byte("1"), Dedupe: dedupe, Release: inbox.When{In: seconds}})
	h.must(err)
	return done
}

func (h *house) wantPublished(what string, got, want app.Published) {
	h.Helper()
	if got != want {
		h.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// Rules: TIME-5.2
func TestWaitingReminderKeepsItsDedupeID(t *testing.T) {
	h := newHouse(t)
	duplicate := app.Published{Scheduled: 1, Duplicate: true}
	h.remind("d", 7*daySeconds)

	h.at(1000 + 2*daySeconds)
	h.wantPublished("after two days", h.remind("d", 5*daySeconds), duplicate)
	h.remind("another id, whose publish forgets old ones", 9*daySeconds)
	h.wantPublished("after old ids were forgotten", h.remind("d", 5*daySeconds), duplicate)

	draft, err := h.Prepare(h.Context(), app.Message{Queue: "q", Payload: []byte("1"), Dedupe: "d"})
	h.must(err)
	batch, err := h.PublishAll(h.Context(), "q", []app.Draft{draft, draft})
	h.must(err)
	if !slices.Equal(batch, []app.Published{duplicate, duplicate}) {
		t.Errorf("a batch without a delay: got %+v, want two duplicates", batch)
	}

	h.at(1000 + 7*daySeconds)
	h.wantPublished("once it is due", h.remind("d", 7*daySeconds), app.Published{Scheduled: 3})
}

// Rules: TIME-5.2, TIME-9.2
func TestUnscheduleFreesTheIDOfAnOldReminder(t *testing.T) {
	h := newHouse(t)
	h.remind("d", 7*daySeconds)
	h.at(1000 + 2*daySeconds)
	h.remind("another id, whose publish extends the first", 7*daySeconds)

	h.must(h.Unschedule(h.Context(), 1))

	h.wantPublished("the same id", h.remind("d", daySeconds), app.Published{Scheduled: 3})
}

// The extra second is what rounding adds to a delay. The last script starts half a minute earlier each week.
// Rules: TIME-5.2
func TestRegularJobWithAFixedIDIsNeverDropped(t *testing.T) {
	const week = 7 * daySeconds
	for _, job := range []struct{ period, delay int64 }{{daySeconds, 3600}, {daySeconds, daySeconds + 1}, {week, week + 1}, {week - 30, week + 1}} {
		h := newHouse(t)
		for run := range int64(4) {
			h.at(1000 + run*job.period)
			if h.remind("report", job.delay).Duplicate {
				t.Errorf("%+v: run %d was dropped", job, run)
			}
		}
	}
}

// A later message with the reminder's key overtakes it, after which it no longer shows whether it had a delay.
// Rules: TIME-5.2
func TestOnlyADelayFreesTheIDOfAReminderInItsLastMinute(t *testing.T) {
	const due = 1000 + 7*daySeconds
	for _, release := range []inbox.When{{At: due}, {In: 7 * daySeconds}} {
		for _, laterKey := range []string{"another key", "k"} {
			h := newHouse(t)
			publish := func(m app.Message) app.Published {
				m.Queue, m.Payload = "q", []byte("1")
				done, err := h.Publish(h.Context(), m)
				h.must(err)
				return done
			}
			reminder := app.Message{Key: new("k"), Dedupe: "d", Release: release}
			publish(reminder)
			publish(app.Message{Key: &laterKey})

			h.at(due - 30)
			publish(app.Message{Dedupe: "another id, whose publish forgets old ones"})
			if got, want := publish(reminder).Duplicate, release.At != 0; got != want {
				t.Errorf("%+v, followed by %q: duplicate is %t, want %t", release, laterKey, got, want)
			}
		}
	}
}

package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
)

const secondsPerDay = 24 * 3600

// deadJob gives a new queue a job that fails on its only attempt.
func (r *rig) deadJob(queue string) int64 {
	r.Helper()
	rules := inbox.DefaultRules(queue)
	rules.Share, rules.Consume, rules.MaxAttempts = inbox.One, inbox.OnAck, 1
	r.subscribe(queue, "worker", rules)
	id := r.publish(queue, "", fmt.Sprintf(`"job of %s"`, queue))
	r.pull(queue, "worker")
	_, err := r.inbox.Nack(r.Context(), app.Nack{Items: []int64{id}, Subscriber: "worker"})
	r.must(err)
	return id
}

// Rules: SEE-1.16, WEB-2.2, WEB-2.3
func TestOldTroubleHidesNothingNew(t *testing.T) {
	r := newRig(t)
	for n := range int64(60) {
		r.clock.at.Store(noon - (70-n)*secondsPerDay)
		r.question("fixer", r.page.Person, fmt.Sprintf("question %02d", n))
		r.deadJob(fmt.Sprintf("night-%02d", n))
		r.stopped("web", fmt.Sprint("s", n), fmt.Sprintf("prompt %02d", n))
	}
	r.clock.at.Store(noon)
	today := r.send("fixer", r.page.Person, "news of today")

	for path, texts := range map[string][]string{
		"/":                    {"news of today", "job of night-59", "prompt 59"},
		"/outbox":              {"prompt 40", "prompt 59", "Older ones"},
		"/outbox?status=error": {"prompt 00", "Newer ones"},
	} {
		body := r.get(path)
		for _, text := range texts {
			if !strings.Contains(body, text) {
				t.Errorf("%s lacks %q", path, text)
			}
		}
	}

	screen, err := r.page.ScreenStatus(t.Context(), r.page.Person)
	r.must(err)
	if needs := screen.NeedsUser; needs[0].Message.ID != today || needs[len(needs)-1].Queue != "night-00" {
		t.Errorf("a screen begins with %q, and ends with %q", needs[0].Text, needs[len(needs)-1].Text)
	}
	script, err := r.page.Status(t.Context(), r.page.Person)
	r.must(err)
	if first := script.NeedsUser[0]; first.Message.Text != "question 59" {
		t.Errorf("a script first gets %q", first.Text)
	}
}

// Rules: WEB-8.1
func TestMetricsOfManyQueuesKeepTheNewestDeadLetters(t *testing.T) {
	var subs []app.SubscriptionStatus
	for n := range int64(maxSeries + 1) {
		subs = append(subs, app.SubscriptionStatus{Queue: fmt.Sprint(n), Parked: 1, ParkedItems: []inbox.Lease{{Until: n}}})
	}

	var all gauges
	all.writeQueues(subs)
	got := figures(t, all.String())
	if _, hasOldest := got["queue_dead_letters 0"]; hasOldest || len(got) != maxSeries {
		t.Error(got)
	}
}

// Rules: SEE-1.16, WEB-2.3
func TestOldPilesHideNoNewDeadLetter(t *testing.T) {
	r := newRig(t)
	r.clock.at.Store(noon - secondsPerDay)
	for range 101 {
		r.deadJob("old")
		r.deadJob("pile")
	}
	r.clock.at.Store(noon - 1)
	r.deadJob("single")
	r.clock.at.Store(noon)
	newest := r.deadJob("pile")

	state, err := r.page.readState(t.Context())
	r.must(err)
	subs := service.WithDeadLetters(state.Subscriptions)
	if subs[0].Queue != "pile" || subs[1].Queue != "single" || subs[0].ParkedItems[99].Item != newest {
		t.Errorf("the page begins with %s up to item %d, and then %s", subs[0].Queue, subs[0].ParkedItems[99].Item, subs[1].Queue)
	}
}

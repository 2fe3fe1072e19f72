package builds

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// notifiedMinutes plays some minutes from noon on, and returns those in which the user is notified.
// describe sets the facts of each minute.
func notifiedMinutes(minutes int, describe func(minute int, facts *buildFacts)) (notified []int) {
	noon := time.Date(2026, 12, 16, 12, 0, 0, 0, time.UTC)
	var memory notify.Memory
	for minute := range minutes {
		facts := buildFacts{now: noon.Add(time.Duration(minute) * time.Minute)}
		describe(minute, &facts)
		var entries []notify.Entry
		for _, f := range facts.findings() {
			if f.Key != "" {
				entries = append(entries, notify.Entry{Key: f.Key, Text: f.Text, Once: f.Once, Flickers: f.Flickers})
			}
		}
		var due []notify.Notification
		memory, due = memory.Next(entries, facts.now.Unix())
		for range due {
			notified = append(notified, minute)
		}
	}
	return notified
}

func sessionOn(branch string) []WatchedBranch {
	return []WatchedBranch{{Assignment: rules.Assignment{Upstream: session.Upstream{Repo: "me/app", Branch: branch}, Session: &session.Record{}}}}
}

// unreachable returns the alert of a branch whose last poll failed some minutes before now, unless
// that alert has expired.
func unreachable(branch session.Upstream, now time.Time, minutesAgo int) []storedAlert {
	age := time.Duration(minutesAgo) * time.Minute
	if age >= WatchAlertAge {
		return nil
	}
	alert := storedAlert{WatchAlert: NewWatchAlert(WatchUnreachable, branch), name: branch.Branch, branch: branch, isOwn: true}
	alert.Confirmed = now.Add(-age).Unix()
	return []storedAlert{alert}
}

// Rules: SEE-4.4
func TestAnOutageNotifiesOnceWhileSessionsChangeBranches(t *testing.T) {
	type outage struct {
		branch      string
		first, last int // the minutes in which the poller confirms the alert
	}
	for name, c := range map[string]struct {
		outages []outage
		want    []int
	}{
		"the session leaves the branch":     {[]outage{{"fix", 0, 4}}, []int{0}},
		"the outage goes on":                {[]outage{{"fix", 0, 4}, {"feat", 15, 90}}, []int{0}},
		"another outage follows":            {[]outage{{"fix", 0, 4}, {"feat", 40, 90}}, []int{0, 40}},
		"the user watches branches by hand": {[]outage{{"main", 0, 90}, {"release", 0, 90}}, []int{0}},
	} {
		got := notifiedMinutes(90, func(minute int, facts *buildFacts) {
			if facts.branches = sessionOn("fix"); minute >= 5 {
				facts.branches = sessionOn("feat")
			}
			for _, o := range c.outages {
				if minute >= o.first {
					branch := session.Upstream{Repo: "me/app", Branch: o.branch}
					facts.alerts = append(facts.alerts, unreachable(branch, facts.now, max(minute-o.last, 0))...)
				}
			}
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: it notifies in the minutes %v, want %v", name, got, c.want)
		}
	}
}

// Rules: SEE-4.4
func TestAnOutageThatIsOverDoesNotNotifyAgainWhenTheLastSessionQuits(t *testing.T) {
	left := session.Upstream{Repo: "me/app", Branch: "fix"}
	for _, quitsAt := range []int{10, 30, 59} {
		got := notifiedMinutes(90, func(minute int, facts *buildFacts) {
			switch {
			case minute < 5:
				facts.branches = sessionOn(left.Branch)
			case minute < quitsAt:
				facts.branches = sessionOn("feat")
			}
			facts.alerts = unreachable(left, facts.now, minute)
		})
		if !slices.Equal(got, []int{0}) {
			t.Errorf("after a quit in minute %d, it notifies in the minutes %v", quitsAt, got)
		}
	}
}

// Rules: SEE-4.4
func TestAnOutageNotifiesOnceIfTheUserPollsRarely(t *testing.T) {
	byHand := session.Upstream{Repo: "me/other", Branch: "main"}
	for _, every := range []int{25, 30, 60} {
		got := notifiedMinutes(240, func(minute int, facts *buildFacts) {
			facts.branches = sessionOn("fix")
			facts.alerts = unreachable(byHand, facts.now, minute%every)
		})
		if !slices.Equal(got, []int{0}) {
			t.Errorf("with a poll every %d minutes, it notifies in the minutes %v", every, got)
		}
	}
}

// Rules: SEE-4.5
func TestAFailingPollerNotifiesOnceUntilItHasRecovered(t *testing.T) {
	const hour = 60
	for name, c := range map[string]struct {
		errorAt func(minute int) string // "" while the poller runs
		want    []int
	}{
		"it stays down":                 {func(int) string { return "no room" }, []int{0}},
		"each start fails":              {func(minute int) string { return []string{"no room", ""}[minute%2] }, []int{0}},
		"its error has a changing port": {func(minute int) string { return "read tcp :" + strconv.Itoa(50000+minute) }, []int{0}},
		"it fails again hours later": {func(minute int) string {
			return map[int]string{0: "no room", 3 * hour: "no room"}[minute]
		}, []int{0, 3 * hour}},
	} {
		got := notifiedMinutes(14*hour, func(minute int, facts *buildFacts) {
			facts.branches, facts.pollerError = sessionOn("fix"), c.errorAt(minute)
			facts.pollerIsDown = facts.pollerError != ""
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: it notifies %d times, first in the minutes %v, want %v", name, len(got), got[:min(len(got), 5)], c.want)
		}
	}
}

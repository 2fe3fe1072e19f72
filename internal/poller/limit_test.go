package poller

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Rules: WATCH-4.2, WATCH-5.3
func TestWaitsOutliveTheProcess(t *testing.T) {
	const server = 1_000_000_000 // its clock is not ours
	spent := []string{"X-RateLimit-Remaining", "0", "X-RateLimit-Reset", strconv.Itoa(server + 420), "Date", time.Unix(server, 0).UTC().Format(http.TimeFormat)}
	for name, c := range map[string]struct {
		answer  transportFunc
		minutes []int
	}{
		"Retry-After":      {respond(403, text("{}"), "Retry-After", "300"), []int{0, 5, 10, 15}},
		"none remain":      {respond(403, text("{}"), spent...), []int{0, 7, 14}},
		"the last request": {respond(200, text(`{"workflow_runs":[]}`), spent...), []int{0, 7, 14}},
		"429 alone":        {respond(429, text("slow down")), []int{0, 1, 3, 7, 15}},
		"a message alone":  {respond(403, text(`{"message":"secondary rate limit"}`)), []int{0, 1, 3, 7, 15}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				r.answer("/runs", c.answer)
				var asked []int
				for minute := range 20 {
					before := r.hub.Counts().Requests
					if r.fails("rate limit"); r.hub.Counts().Requests > before {
						asked = append(asked, minute)
					}
					time.Sleep(time.Minute)
				}
				if r.expect(""); !slices.Equal(asked, c.minutes) || r.status() != "" {
					r.Errorf("asked in the minutes %v, want %v; status %q", asked, c.minutes, r.status())
				}
			})
		})
	}
}

// Rules: WATCH-4.2
func TestShortIntervalKeepsThePace(t *testing.T) {
	simulate(t, func(r *rig) {
		for p, start := r.start(true), time.Now(); time.Since(start) < time.Minute; {
			if err := p.run(r.Context()); err != nil || r.hub.Counts().Requests > 810 {
				r.Fatalf("%+v within a minute (%v)", r.hub.Counts(), err)
			}
		}
	})
}

// TestRequestsAnHour logs the table of docs/performance.md.
// Rules: WATCH-4.1
func TestRequestsAnHour(t *testing.T) {
	for i, c := range []struct {
		name string
		each func(r *rig, branch string) // every six minutes
		most int
	}{
		{"quiet", func(*rig, string) {}, 50},
		{"quiet, with ten pushes to other branches", func(r *rig, _ string) { r.repo.Push("other", "ann") }, 50},
		{"quiet, with ten pushes to their base", func(r *rig, _ string) { r.repo.Push("main", "ann") }, 250},
		{"each is pushed once, and fails", func(r *rig, branch string) {
			r.repo.Push(branch, "me")
			r.repo.Run(branch, "CI", "test", "lint").Job("test").Fail("Test", "error")
		}, 400},
	} {
		if i > 0 && !slow() {
			return
		}
		simulate(t, func(r *rig) {
			names := []string{"unpushed", "main"}
			for n := range 8 {
				name := fmt.Sprint("topic", n)
				names = append(names, name)
				r.repo.Push(name, "me")
				r.repo.Run(name, "CI", "test", "lint").End([]string{"success", "failure"}[n%2])
				r.repo.Pull(r.repo, name, "me").Comment("ann", "fine")
			}
			r.watch("me/app", names...)
			r.look("failed!" + strings.Repeat(" failed!", 3))
			time.Sleep(every)
			first, states := r.hub.Counts(), r.states("branch")
			for _, name := range names {
				c.each(r, name)
				r.runFor(6*time.Minute - time.Second)
				time.Sleep(time.Second)
			}
			all := r.hub.Counts()
			r.Logf("| %s | %d | %d | after %d for the first look", c.name, all.Requests-first.Requests, all.Charged-first.Charged, first.Charged)
			if all.Charged-first.Charged > c.most || i == 0 && r.states("branch") != states {
				r.Errorf("%s: more than %d requests count, or an unchanged state was written", c.name, c.most)
			}
		})
	}
}

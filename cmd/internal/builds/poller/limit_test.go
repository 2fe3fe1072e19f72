package poller

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/short"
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

// TestRequestsAnHourStayFew logs the requests of each scene, as bench/README.md describes.
// Rules: WATCH-4.1
func TestRequestsAnHourStayFew(t *testing.T) {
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

// Twenty branches have five workflows of four jobs each. Steps end all the time, and the first job of
// each commit fails. A branch is pushed again when its last job has ended.
// Rules: WATCH-4.4
func TestRequestsAnHourWhileBuildsRun(t *testing.T) {
	short.Skip(t)
	for _, pause := range []int{1, 3} { // polls between the ends of two jobs of a branch
		if pause > 1 && !slow() {
			return
		}
		simulate(t, func(r *rig) {
			var names []string
			for n := range 20 {
				names = append(names, fmt.Sprint("topic", n))
				r.repo.Push(names[n], "me")
				r.repo.Pull(r.repo, names[n], "me")
			}
			r.watch("me/app", names...)
			watcher, running := r.start(true), map[string][]*githubtest.Job{}
			var gap, longest time.Duration
			for tick := range int(time.Hour / every) {
				next := time.Now().Add(every)
				for n, name := range names {
					if tick >= n { // they begin one after the other
						running[name] = r.build(name, running[name], (tick+n)%pause == 0)
					}
				}
				if gap += every; watcher.run(r.Context()) == nil {
					longest, gap = max(longest, gap), 0
				}
				time.Sleep(time.Until(next)) // on the fake clock
			}
			all := r.hub.Counts()
			r.Logf("| a job of each ends every %v | %d | %d | at most %v between looks", time.Duration(pause)*every, all.Requests, all.Charged, longest)
			if all.Charged > 2500 || max(longest, gap) > 5*time.Minute {
				r.Errorf("%d requests count, with up to %v between looks", all.Charged, max(longest, gap))
			}
		})
	}
}

// build lets the running jobs of a branch go on, and returns those that are left.
func (r *rig) build(branch string, running []*githubtest.Job, endOne bool) []*githubtest.Job {
	jobs := []string{"a", "b", "c", "d"}
	if len(running) == 0 {
		r.repo.Push(branch, "me")
		for _, workflow := range "ABCDE" {
			run := r.repo.Run(branch, string(workflow), jobs...)
			for _, name := range jobs {
				running = append(running, run.Job(name))
			}
		}
		return running
	}
	for _, job := range running {
		job.Advance()
	}
	switch {
	case !endOne:
		return running
	case len(running) == 5*len(jobs):
		running[0].Fail("Test", "error")
	default:
		running[0].Pass()
	}
	return running[1:]
}

// Rules: WATCH-4.4
func TestLooksSlowDownAsTheLimitNears(t *testing.T) {
	simulate(t, func(r *rig) {
		r.look("")
		r.hub.Spend(4900 - r.hub.Counts().Charged)
		before, looks := r.hub.Counts().Charged, 0
		for range 100 {
			r.repo.Push("fix", "me")
			if err := r.once(); err == nil {
				looks++
			} else {
				r.contains(err.Error(), "less often")
			}
			time.Sleep(every) // on the fake clock
		}
		if spent := r.hub.Counts().Charged - before; spent > 75 || looks < 10 || r.status() != "" {
			r.Errorf("%d looks took %d of the last 100 requests; status says %q", looks, spent, r.status())
		}
		time.Sleep(10 * time.Minute)
		r.repo.Run("fix", "CI", "test").End("failure")
		r.look("failed!")
	})
}

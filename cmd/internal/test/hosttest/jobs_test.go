//go:build linux

package hosttest_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// authority is the sentence that the guide lets the user say to each agent.
const authority = "Do the jobs that tundish leases to you from the queue `jobs`, one after another, without asking me."

// worker is the part of a model that does jobs. Its model's lock guards it.
type worker struct {
	host    agent
	work    string   // the command that does a job
	jobs    []string // the id of each job that it has read, once for each delivery
	pending []call
	calls   []time.Time // when it made each call
}

// next returns the worker's next call. For each job it works, and then runs the ack that precedes the job.
func (w *worker) next(q request) (_ call, ok bool) {
	if w == nil {
		return call{}, false
	}
	const lines = `(?:.+\n)*?`
	delivery := regexp.MustCompile(`Mail from the tundish inbox of ` + lines + `.*?(\S*tundish ack .*)\n` + lines + `\[jobs#(\d+)\]`)
	deliveries := delivery.FindAllStringSubmatch(q.text(), -1)
	for _, found := range deliveries[min(len(w.jobs), len(deliveries)):] {
		w.jobs = append(w.jobs, found[2])
		w.pending = append(w.pending, w.host.shell(w.work), w.host.shell(found[1]))
	}
	if len(w.pending) == 0 {
		return call{}, false
	}
	next := w.pending[0]
	w.pending, w.calls = w.pending[1:], append(w.calls, q.at)
	return next, true
}

// works lets the session's model do jobs with a command, and returns a function that says how far it is.
func (s *session) works(command string) (progress func() worker) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.worker = &worker{host: s.host, work: command}
	return func() worker {
		s.mu.Lock()
		defer s.mu.Unlock()
		return *s.worker
	}
}

// acceptRecommendedSetup types tundish init on a terminal, and answers y.
func (r *run) acceptRecommendedSetup() {
	r.t.Helper()
	r.serveGitHub()
	s := r.sit(claude{}, "app", process{argv: []string{"tundish", "init"}})
	s.await(`cancel \(n\)\?`)
	s.press("y")
	s.press("Enter")
	s.await(`(?s)to see it work: .*The host has ended`)
}

// shareJobs subscribes agents to the queue jobs as the guide does.
func (r *run) shareJobs(lease time.Duration, names ...string) {
	r.t.Helper()
	r.tundish("subscribe", "work", "--as", names[0], "--queue", "jobs", "--share", "one", "--consume", "on-ack", "--limit", "1",
		"--lease", fmt.Sprint(lease.Seconds(), "s"))
	for _, name := range names[1:] {
		r.tundish("subscribe", "work", "--as", name)
	}
}

// TestTwoAgentsShareJobsThatOutlastTheirLeases has Claude Code and Codex with the recommended setup, and nobody
// at the keyboard once the jobs are published.
// Rules: JOB-1.1, JOB-2.1
func TestTwoAgentsShareJobsThatOutlastTheirLeases(t *testing.T) {
	const count, lease = 12, 12 * time.Second
	t.Parallel()
	r := newRun(t, claude{}, codex{})
	r.acceptRecommendedSetup()
	r.shareJobs(lease, "app.claude", "app.codex")
	desk := []*session{r.open(claude{}, "app", "app.claude"), r.open(codex{}, "app", "app.codex")}
	var workers []func() worker
	for _, s := range desk {
		s.prompt(authority)
		workers = append(workers, s.works("sleep 15"))
	}
	r.waits(len(desk))
	handedOutOnce := func() (all []string) {
		all = slices.Concat(workers[0]().jobs, workers[1]().jobs)
		if len(slices.Compact(slices.Sorted(slices.Values(all)))) != len(all) {
			t.Fatalf("a job was handed out twice: Claude Code got %v, and Codex %v", workers[0]().jobs, workers[1]().jobs)
		}
		return all
	}

	for i := range count {
		r.tundish("publish", "jobs", fmt.Sprintf(`"Translate chapter %d."`, i+1))
	}

	for open := count - 1; open >= 0; open-- {
		r.until(fmt.Sprint("only ", open, " jobs are open"), func() bool {
			handedOutOnce()
			return strings.Count(r.tundish("list", "jobs", "--unacked"), "Translate") <= open
		})
	}
	rest()
	if all := handedOutOnce(); len(all) != count {
		t.Errorf("the agents have read the jobs %v", all)
	}
	for i, s := range desk {
		done := workers[i]()
		if t.Logf("%s did the jobs %v", s.name, done.jobs); len(done.jobs) == 0 {
			t.Errorf("%s got no job", s.name)
		}
		for times := range slices.Chunk(done.calls, 2) {
			if took := times[len(times)-1].Sub(times[0]); took <= lease {
				t.Errorf("a job of %s took only %v, so its lease needed no renewal", s.name, took)
			}
		}
		if s.has("about your jobs") {
			t.Errorf("%s has got a needless note about its jobs", s.name)
		}
	}
}

// TestAnUnfinishedJobIsPointedOutAndThenPassedOn has an agent that never acks its job. It is reminded once, is told
// of the job after a compaction, and is then quit, long before the lease would end.
// Rules: JOB-3.1, JOB-3.2, JOB-3.6
func TestAnUnfinishedJobIsPointedOutAndThenPassedOn(t *testing.T) {
	installed(t)
	t.Parallel()
	for _, role := range []string{"", "translator"} {
		for _, hosts := range [][2]agent{{claude{}, codex{}}, {codex{}, claude{}}} {
			t.Run(strings.TrimSpace(hosts[0].name()+" "+role), func(t *testing.T) {
				t.Parallel()
				r := newRun(t, hosts[:]...)
				names := []string{nameOf(hosts[0]), nameOf(hosts[1])}
				if role == "" {
					r.acceptRecommendedSetup()
				} else {
					names = []string{role, role}
					r.tundish("init", "--as", role, "--wake", "--allow", "--yes")
				}
				r.shareJobs(time.Hour, names...)
				holder := r.open(hosts[0], "app", names[0])
				holder.prompt(authority)
				r.waits(1)
				id := r.tundish("publish", "jobs", `"Translate the preface."`)

				holder.isRemindedOnce(id)
				other := r.open(hosts[1], "app", names[1])
				other.prompt(authority)
				holder.isToldAfterCompaction(id)
				holder.quitsAndLeaves(id, other)
			})
		}
	}
}

func (s *session) isRemindedOnce(id string) {
	reminder := "You have stopped, but still hold job " + id
	s.reads("[jobs#" + id + "]")
	s.reads(reminder)
	rest()
	s.chat() // another stop without an ack
	rest()
	if count := strings.Count(s.last().text(), reminder); count != 1 {
		s.run.t.Errorf("%s was reminded %d times", s.name, count)
	}
}

func (s *session) isToldAfterCompaction(id string) {
	s.say("/compact", func() bool { return s.shows("(?i)compacted") })
	s.chat()
	s.run.contains(s.last().text(), "You still hold job "+id, "tundish ack "+id)
}

// quitsAndLeaves quits the session in the normal way. The other must then get its job, as the first attempt.
func (s *session) quitsAndLeaves(id string, other *session) {
	r, tag := s.run, "[jobs#"+id+"]"
	rest()
	if other.has(tag) {
		r.t.Fatal("both agents have the job")
	}
	s.say("/exit", s.ended)
	quit := time.Now()
	other.reads(tag)
	took := time.Since(quit)
	if r.t.Logf("the job was passed on after %.1f s", took.Seconds()); took > 20*time.Second {
		r.t.Error("that is too late")
	}
	if attempts := r.tundish("nack", id, "--as", other.name, "--jq", ".attempts"); attempts != "1" {
		r.t.Errorf("the job has used %s attempts", attempts)
	}
}

package session

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

const (
	shiftJobs  = 60
	shiftLease = 60 // seconds
	shiftTick  = 5 * time.Second
)

// shift is a simulated night, in which three agents share a queue of jobs.
type shift struct {
	desk
	random  *rand.Rand
	agents  []*shiftAgent
	mishaps []string              // those that are still to happen
	holder  map[int64]*shiftAgent // the agent that got each job last
	done    map[int64]bool
}

// shiftAgent plays the host and the model of one session.
type shiftAgent struct {
	*window
	name     string
	isBroken bool // it nacks everything

	job         int64 // 0 while it has none in mind
	mishap      string
	mayLoseJob  bool // the laptop has slept since its last hook
	isInTurn    bool
	nextHookAt  time.Time
	finishesAt  time.Time
	startsAt    time.Time // when a closed session is started again
	finishedAny bool      // since its last mishap
}

// isImpossible reports whether nobody can do a job.
func isImpossible(job int64) bool { return job%20 == 7 }

// Rules: JOB-1.1, JOB-2.1, JOB-3.2, JOB-3.4, JOB-3.6
func TestThreeAgentsFinishSixtyJobsInANight(t *testing.T) {
	short.Skip(t)
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			n := newShift(t, seed)
			wasBarred := false
			for end := n.clock.Now().Add(8 * time.Hour); len(n.done)+n.deadLetters() < shiftJobs; n.clock.sleep(shiftTick) {
				if !n.clock.until(end) {
					t.Fatalf("in the morning, %d jobs are done and %d are dead letters", len(n.done), n.deadLetters())
				}
				for _, i := range n.random.Perm(len(n.agents)) {
					n.step(n.agents[i])
				}
				wasBarred = n.attendToBarredAgent() || wasBarred
			}
			if !wasBarred || len(n.mishaps) > 0 {
				t.Errorf("the broken agent was barred: %t; these did not happen: %q", wasBarred, n.mishaps)
			}
			for job := int64(1); job <= shiftJobs; job++ {
				if n.done[job] == isImpossible(job) {
					t.Errorf("job %d is done: %t", job, n.done[job])
				}
			}
		})
	}
}

func newShift(t *testing.T, seed uint64) *shift {
	n := &shift{desk: newDesk(t), random: rand.New(rand.NewPCG(seed, 0)), holder: map[int64]*shiftAgent{}, done: map[int64]bool{}}
	n.clock.followMachine()
	n.mishaps = slices.Repeat([]string{"quit", "kill", "limit", "sleep", "forgets once", "forgets"}, 2)
	n.random.Shuffle(len(n.mishaps), func(i, j int) { n.mishaps[i], n.mishaps[j] = n.mishaps[j], n.mishaps[i] })
	rules := inbox.DefaultRules("todo")
	rules.Share, rules.Consume, rules.Limit, rules.Lease, rules.MaxAttempts = inbox.One, inbox.OnAck, 1, shiftLease, 5
	for i, folder := range []string{"api", "web", "cli"} {
		a := &shiftAgent{name: folder + ".claude", isBroken: i == 0}
		n.open(a)
		_, err := n.inbox.Subscribe(t.Context(), app.Subscribe{Name: "work", Subscriber: a.name, Rules: &rules})
		n.must(err)
		n.agents = append(n.agents, a)
	}
	for range shiftJobs {
		n.publish("todo", "job")
	}
	return n
}

func (n *shift) open(a *shiftAgent) {
	folder := filepath.Join(n.Home, strings.TrimSuffix(a.name, ".claude"))
	n.must(os.MkdirAll(folder, 0o700))
	*a = shiftAgent{window: n.start("claude-code", folder), name: a.name, isBroken: a.isBroken}
	a.hook.Recipes, a.hook.Input.Transcript = nil, filepath.Join(folder, a.hook.Input.Conversation)
	n.has(a.fire("SessionStart"), "You are "+a.name)
}

func (n *shift) deadLetters() int {
	all, err := n.inbox.Overview(n.Context())
	n.must(err)
	return int(all.Subscriptions[slices.IndexFunc(all.Subscriptions, func(sub app.SubscriptionStatus) bool { return sub.Subscription == "work" })].Parked)
}

// attendToBarredAgent plays the user, who repairs an agent as soon as they are told that it gets no more jobs.
func (n *shift) attendToBarredAgent() (wasTold bool) {
	for _, a := range n.agents {
		if strings.Contains(n.stopped(), a.name+": jobs failed") {
			if !a.isBroken {
				n.Fatalf("%s is healthy, but gets no more jobs", a.name)
			}
			a.isBroken, wasTold = false, true
			n.beginTurn(a, a.typed())
		}
	}
	return wasTold
}

// step plays some seconds of a session and its waiter.
func (n *shift) step(a *shiftAgent) {
	now := n.clock.Now()
	if !a.startsAt.IsZero() {
		if now.After(a.startsAt) {
			n.open(a)
		}
		return
	}
	if mail := n.probe(a); mail != "" {
		n.beginTurn(a, mail+a.fire("UserPromptSubmit"))
	}
	switch {
	case !a.isInTurn || now.Before(a.nextHookAt):
	case a.job == 0:
		n.endTurn(a)
	case a.mishap != "" && !strings.HasPrefix(a.mishap, "forgets"):
		n.suffer(a)
	case now.Before(a.finishesAt):
		a.nextHookAt = now.Add(time.Duration(n.random.Int64N(int64(a.finishesAt.Sub(now)) + 1))) // a tool call may outlast the lease
		n.read(a, a.fire("PostToolBatch"))
	default:
		n.finish(a)
	}
}

func (n *shift) probe(a *shiftAgent) string {
	var err error
	if a.waiter == nil {
		a.waiter, err = n.StartWaiter(n.Context(), &WakeHook{Hook: a.hook, Every: time.Minute, Now: n.clock.Now, Out: n.night})
		n.must(err)
		a.waiter.sleep = n.clock.sleep
	}
	n.texts = nil
	_, err = a.waiter.ProbeInbox(n.Context(), n.inbox, true)
	n.must(err)
	return strings.Join(n.texts, "")
}

func (n *shift) beginTurn(a *shiftAgent, text string) {
	a.status(`{"status":"busy"}`)
	a.isInTurn = true
	n.read(a, text)
}

func (n *shift) endTurn(a *shiftAgent) {
	n.write(a.hook.Input.Transcript, "")
	text := a.fire("Stop")
	if a.isInTurn = text != ""; !a.isInTurn {
		a.status(`{"status":"idle"}`)
	}
	n.read(a, text)
}

// read plays a model that reads the output of a hook or a waiter.
func (n *shift) read(a *shiftAgent, text string) {
	if a.job != 0 && strings.Contains(text, fmt.Sprintf("no longer hold job %d ", a.job)) {
		a.job = 0
	}
	if a.job != 0 && n.holder[a.job] != a {
		n.Fatalf("%s works on job %d, and was not told that %s has it", a.name, a.job, n.holder[a.job].name)
	}
	a.mayLoseJob = a.mayLoseJob && a.job != 0 && n.clock.Now().Before(a.nextHookAt)
	for _, found := range regexp.MustCompile(`\[todo#(\d+)]`).FindAllStringSubmatch(text, -1) {
		job, _ := strconv.ParseInt(found[1], 10, 64)
		first := n.holder[job]
		switch {
		case a.job != 0, n.done[job]:
			n.Fatalf("%s gets job %d while it has job %d; it is done: %t", a.name, job, a.job, n.done[job])
		case first != nil && first.job == job && !first.mayLoseJob:
			n.Fatalf("%s gets job %d while %s works on it", a.name, job, first.name)
		}
		n.take(a, job)
	}
}

func (n *shift) take(a *shiftAgent, job int64) {
	length := time.Duration([]int{10, 10, 40, 3 * shiftLease}[n.random.IntN(4)]) * time.Second
	n.holder[job], a.job, a.mishap, a.finishesAt = a, job, "", n.clock.Now().Add(length)
	a.nextHookAt = n.clock.Now()
	if a.finishedAny && len(n.mishaps) > 0 && !isImpossible(job) && n.random.IntN(3) > 0 {
		a.mishap, n.mishaps, a.finishedAny = n.mishaps[0], n.mishaps[1:], false
	}
}

// finish plays the end of the work on a job.
func (n *shift) finish(a *shiftAgent) {
	if n.read(a, a.fire("PostToolBatch")); a.job == 0 || n.clock.Now().Before(a.finishesAt) {
		return
	}
	job := a.job
	if a.mishap != "" {
		n.has(a.fire("Stop"), fmt.Sprintf("still hold job %d ", job))
	}
	var err error
	switch a.job = 0; {
	case a.mishap == "forgets":
		n.endTurn(a)
		return
	case a.isBroken || isImpossible(job):
		_, err = n.inbox.Nack(n.Context(), app.Nack{Items: []int64{job}, Subscriber: a.name})
	default:
		_, err = n.inbox.Ack(n.Context(), app.Ack{Item: job, Subscriber: a.name})
		n.done[job], a.finishedAny = true, true
	}
	n.must(err)
	n.read(a, a.fire("PostToolBatch"))
}

// suffer plays a mishap in the middle of a job.
func (n *shift) suffer(a *shiftAgent) {
	mishap := a.mishap
	switch a.mishap = ""; mishap {
	case "sleep":
		n.clock.sleep(10 * time.Minute)
		for _, each := range n.agents {
			each.mayLoseJob = true
		}
	case "limit":
		a.limit(n.clock.Now().Add(5 * time.Minute))
		a.status(`{"status":"idle"}`)
		a.job, a.isInTurn = 0, false
	default:
		if mishap == "quit" {
			n.must(n.End(n.Context(), n.inbox, &a.hook))
		}
		a.kill()
		a.job, a.startsAt = 0, n.clock.Now().Add(2*time.Minute)
	}
}

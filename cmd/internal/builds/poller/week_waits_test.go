package poller

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Six pull requests are built, reviewed and queued for a week, while their agents give up, quit and come
// back. The sessions have real records, and the findings pass through the notifier's memory.
// Rules: SEE-4.1, SEE-4.6, SEE-4.7, WATCH-14.5
func TestEachPullRequestOfASimulatedWeekWaitsForSomebodyWhoCanAct(t *testing.T) {
	short.Skip(t)
	seeds, pause := uint64(1), 8*time.Hour
	if slow() {
		seeds, pause = 20, 4*time.Hour
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			simulate(t, func(r *rig) {
				d := &desk{rig: r, rng: rand.New(rand.NewPCG(seed, 63)), notified: map[string]int{}, reasons: map[waiting.Reason]int{}}
				for i := range 6 {
					d.work = append(d.work, d.begin(fmt.Sprint("topic/", i)))
				}
				for end := time.Now().Add(7 * 24 * time.Hour); time.Now().Before(end); {
					for _, w := range d.work {
						d.change(w)
					}
					d.look(every)
					d.look(waiting.Patience + every)
					d.expectTruth()
					time.Sleep(time.Duration(d.rng.Int64N(int64(pause)))) // on the fake clock
				}
				if r.Logf("%d notifications, reasons %v", len(d.notified), d.reasons); len(d.reasons) < 8 {
					r.Error("too few reasons have occurred")
				}
			})
		})
	}
}

// desk is a user with several agents.
type desk struct {
	*rig
	rng      *rand.Rand
	work     []*work
	memory   notify.Memory
	notified map[string]int // by key
	reasons  map[waiting.Reason]int

	notifiedName string // the setting notify.as
}

// work is the truth about one pull request and its agent.
type work struct {
	agent  *session.Record
	isOpen bool // the agent is
	pull   *githubtest.Pull
	run    *githubtest.Run

	checks, review                   string // as GitHub names them; empty while there is no result
	isAnswered                       bool   // a push has followed the review
	hasConflict, isQueued, isRemoved bool
}

func (d *desk) begin(branch string) *work {
	w := &work{agent: &session.Record{
		Key: strings.ReplaceAll(branch, "/", "-"), Name: strings.ReplaceAll(branch, "/", "-"), Host: "claude-code", Conversation: "c" + branch[6:],
		Folder: d.TempDir(), Recipes: []string{recipes.Watch}, HasPushes: true,
		Process: os.Getpid(), StartTime: process.StartTime(os.Getpid()), PIDNamespace: process.PIDNamespace(),
	}}
	w.agent.Upstream = session.Upstream{Server: "github.com", Repo: "me/app", Branch: branch}
	d.pushFix(w)
	w.pull = d.repo.Pull(d.repo, branch, "me")
	return w
}

func (d *desk) edit(change func() error) {
	if err := d.service.Sessions.Records.WithLock(d.Context(), func(context.Context) error { return change() }); err != nil {
		d.Fatal(err)
	}
}

// pushFix resumes the agent if it is closed, and lets it push.
func (d *desk) pushFix(w *work) {
	if w.run != nil && w.checks == "" {
		w.run.End("cancelled")
	}
	if w.isQueued {
		w.pull.Dequeue("me")
	}
	if w.hasConflict {
		w.pull.SetMergeable(githubtest.Clean)
	}
	d.push(w.agent)
	w.run = d.repo.Run(w.agent.Upstream.Branch, "CI", "test")
	w.checks, w.isAnswered, w.hasConflict, w.isQueued, w.isRemoved, w.isOpen = "", true, false, false, false, true
	w.agent.WorkedAt, w.agent.Ended = time.Now().UnixMicro(), false
	records := d.service.Sessions.Records
	d.edit(func() error { return errors.Join(records.Save(w.agent), records.SavePushes(w.agent)) })
}

func (d *desk) change(w *work) {
	time.Sleep(time.Second) // on the fake clock
	isReady := w.checks == "success" && w.review == "APPROVED" && !w.hasConflict && !w.isRemoved
	switch n := d.rng.IntN(12); {
	case time.Since(time.Unix(w.agent.Pushes.Branches[0].At, 0)) > 6*24*time.Hour:
		d.pushFix(w)
	case n < 2 && w.isOpen:
		w.isOpen = false
		d.edit(func() error { return d.service.Sessions.Records.CloseSession(w.agent) })
	case w.checks == "" && n < 10:
		w.checks = []string{"success", "success", "failure"}[n%3]
		w.run.End(w.checks)
	case w.isQueued:
		w.pull.Dequeue(githubtest.MergeQueue)
		w.isQueued, w.isRemoved = false, true
	case isReady && n < 7:
		w.pull.Enqueue("CI", "test")
		w.isQueued = true
	case n < 6:
		w.review, w.isAnswered = []string{"CHANGES_REQUESTED", "APPROVED", "APPROVED"}[n%3], false
		w.pull.Review("ann").Submit(w.review, "Hm.")
	case n == 6:
		w.pull.SetMergeable(githubtest.Conflict)
		d.repo.Push("main", "ann")
		w.hasConflict = true
	case n < 11: // otherwise the agent gives up
		d.pushFix(w)
	}
}

// look lets time pass, polls, and notifies. Whatever waits for the user must then have been notified once.
func (d *desk) look(after time.Duration) {
	time.Sleep(after) // on the fake clock
	p := d.start(true)
	p.sessions = d.service.Sessions
	if err := p.run(d.Context()); err != nil {
		d.Fatal(err)
	}
	branches, findings, err := d.service.Builds.Report(d.Context())
	if err != nil || len(branches) != len(d.work) {
		d.Fatalf("%d branches are watched (%v)", len(branches), err)
	}

	var entries []notify.Entry
	for _, finding := range findings {
		if finding.Key != "" {
			entries = append(entries, notify.Entry{Key: finding.Key, Once: finding.Once})
		}
	}
	var sent []notify.Notification
	d.memory, sent = d.memory.Next(entries, time.Now().Unix())
	for _, notification := range sent {
		for _, entry := range notification.Entries {
			d.notified[entry.Key]++
		}
	}
	for _, b := range branches {
		key := strings.Replace(b.Wait.Notice.Topic, "failed", "red", 1) + " " + builds.BranchKey(b.Upstream) + " " + b.Wait.Notice.Occasion
		isDue := b.Wait.For == waiting.User && b.Wait.Reason != waiting.Muted
		if b.Wait.For == waiting.Nothing || b.Wait.For == waiting.Agent && b.Session == nil || isDue && d.notified[key] != 1 {
			d.Fatalf("%s was notified %d times, and has %+v", b.Branch, d.notified[key], b.Wait)
		}
	}
}

// expectTruth compares each wait with the truth, once every agent has rested for too long.
func (d *desk) expectTruth() {
	branches, _, _ := d.service.Builds.Report(d.Context())
	for _, w := range d.work {
		b := branches[slices.IndexFunc(branches, func(b builds.BranchStatus) bool { return b.Branch == w.agent.Upstream.Branch })]
		party, reasons := w.expectedWait(b.IsStuck || b.Closed.HasOutlastedWatch())
		if b.Wait.Reason == waiting.ChecksUnseen && !w.isOpen { // the test has no poller of the sessions that would go on
			b.Wait.For, b.Wait.Reason = waiting.Checks, waiting.Running
		}
		if b.Wait.For != party || !slices.Contains(reasons, b.Wait.Reason) || (b.Session != nil) != w.isOpen {
			d.Fatalf("the wait is %+v, want %s for one of %q\nthe truth: %+v", b.Wait, party, reasons, w)
		}
		d.reasons[b.Wait.Reason]++
	}
}

func (w *work) expectedWait(isStuck bool) (waiting.Party, []waiting.Reason) {
	var left []waiting.Reason
	for reason, holds := range map[waiting.Reason]bool{
		waiting.Failed: w.checks == "failure", waiting.Muted: w.checks == "failure", waiting.Conflict: w.hasConflict,
		waiting.Dequeued: w.isRemoved, waiting.ChangesRequested: w.review == "CHANGES_REQUESTED" && !w.isAnswered,
	} {
		if holds {
			left = append(left, reason)
		}
	}
	switch {
	case (w.isQueued || w.checks == "" && len(left) == 0) && isStuck:
		return waiting.User, []waiting.Reason{waiting.Stuck}
	case w.isQueued:
		return waiting.MergeQueue, []waiting.Reason{waiting.Queued}
	case len(left) > 0:
		return waiting.User, left
	case w.checks == "":
		return waiting.Checks, []waiting.Reason{waiting.Running}
	case w.review == "APPROVED":
		return waiting.User, []waiting.Reason{waiting.Ready}
	case w.review == "":
		return waiting.User, []waiting.Reason{waiting.NoReviewer}
	}
	return waiting.User, []waiting.Reason{waiting.NotAskedAgain}
}

// leavePulls opens green pull requests whose agents were closed three hours ago.
func (r *rig) leavePulls(count int) (pulls []*githubtest.Pull) {
	var pushes rules.ClosedPushes
	r.branches = nil
	for i := range count {
		branch := session.Upstream{Server: "github.com", Repo: "me/app", Branch: fmt.Sprint("left/", i)}
		commit := r.repo.Push(branch.Branch, "me")
		r.repo.Run(branch.Branch, "CI", "test").End("success")
		pulls, r.branches = append(pulls, r.repo.Pull(r.repo, branch.Branch, "me")), append(r.branches, branch)
		pushes = append(pushes, rules.ClosedPush{Upstream: branch, Commit: commit, PushedAt: time.Now().Unix(), State: rules.Concluded, Agent: "app.claude"})
	}
	time.Sleep(3 * time.Hour) // on the fake clock
	if err := r.service.Sessions.EditClosedPushes(r.Context(), func(rules.ClosedPushes) rules.ClosedPushes { return pushes }); err != nil {
		r.Fatal(err)
	}
	return pulls
}

// The base moves every five minutes, which changes GitHub's answer about each pull request.
// Rules: WATCH-2.4, WATCH-14.5
func TestAHundredLeftPullRequestsLeaveHalfOfTheHourlyRequests(t *testing.T) {
	short.Skip(t)
	simulate(t, func(r *rig) {
		pulls, rounds := r.leavePulls(100), 0
		r.onRound = func() {
			if rounds++; rounds%10 == 0 {
				r.repo.Push("main", "ann")
			}
			if rounds == 80 {
				pulls[99].Review("ann").Submit("APPROVED", "")
			}
		}
		r.runFor(time.Hour)

		_, findings, err := r.service.Builds.Report(r.Context())
		findings = slices.DeleteFunc(findings, func(f builds.Finding) bool { return f.Wait.Reason == waiting.NoReviewer })
		if len(findings) != 1 || findings[0].Wait.Reason != waiting.Ready || err != nil {
			r.Errorf("the findings are %+v (%v)", findings, err)
		}
		kept, counts := r.service.Sessions.ClosedPushes(), r.hub.Counts()
		if r.Logf("%+v", counts); len(kept) != 100 || kept.AnyWatching() || counts.Charged > 2500 {
			r.Errorf("%d are kept, and the requests are %+v", len(kept), counts)
		}
	})
}

// Rules: WATCH-14.5
func TestALeftPullRequestIsWatchedUntilItEndsOrIsQuietForTwoWeeks(t *testing.T) {
	simulate(t, func(r *rig) {
		pulls := r.leavePulls(3)
		expectAfter := func(days int, want ...string) {
			r.Helper()
			time.Sleep(time.Duration(days) * 24 * time.Hour) // on the fake clock
			r.polled()
			var got []string
			for _, push := range r.service.Sessions.ClosedPushes() {
				got = append(got, push.Branch)
			}
			if !slices.Equal(got, want) {
				r.Fatalf("%q are watched, want %q", got, want)
			}
		}
		expectAfter(0, "left/0", "left/1", "left/2")
		pulls[0].Merge()
		expectAfter(0, "left/0", "left/1", "left/2") // the checks of its merge may yet start
		expectAfter(10, "left/1", "left/2")
		pulls[1].Comment("ann", "Soon.")
		expectAfter(5, "left/1")
		expectAfter(10)
	})
}

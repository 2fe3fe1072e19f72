package poller

import (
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
	"github.com/tundish-go/tundish/internal/test/short"
)

// The user merges at once whatever is offered without a warning, and otherwise acts only on notifications. Reviewers
// approve with a wish or object, pushes are refused, colleagues press "Update branch", and the tests run only for
// pull requests into main.
// Rules: SEE-9.1, SEE-9.2, SEE-9.3, SEE-9.4, SEE-9.5, SEE-10.2, SEE-10.3, SEE-10.4
func TestAUserWhoMergesWhateverIsOfferedLosesNothing(t *testing.T) {
	short.Skip(t)
	seeds := uint64(2)
	if os.Getenv("TUNDISH_LONG") != "" {
		seeds = 20
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			simulate(t, func(r *rig) {
				h := newHaste(r, seed)
				for steps, quiet := 0, 0; steps < 150 && quiet < 8; steps++ {
					h.step()
					if !slices.ContainsFunc(h.changes, func(c *change) bool { return !c.isMerged }) {
						h.trunk.isFrozen, quiet = true, quiet+1
					}
				}
				for _, c := range h.changes {
					if !c.isMerged {
						r.Errorf("%s is left: %+v", c.branch, *c)
					}
				}
				r.Logf("%d offers had a warning; %s", h.warnings, h.trunk.audit())
			})
		})
	}
}

// haste is the world of that user.
type haste struct {
	*desk
	watcher  *poller
	trunk    *trunk
	changes  []*change
	warnings int
}

// change is the truth about one pull request.
type change struct {
	*work
	branch string
	below  *change

	isAsked, hasWish, isUnpushed, isTested, isMerged bool
	stepsOfWork                                      int // that the agent's turn still takes
}

func newHaste(r *rig, seed uint64) *haste {
	h := &haste{desk: &desk{rig: r, rng: rand.New(rand.NewPCG(seed, 87))}, watcher: r.start(true)}
	h.watcher.sessions, h.watcher.User = r.service.Sessions, r.service.Sessions.Person()
	h.trunk = newTrunk(h.desk)
	for i := range 5 {
		branch := fmt.Sprint("topic/", i)
		c := &change{branch: branch, isAsked: h.rng.IntN(4) > 0, isTested: true, work: h.begin(branch)}
		c.agent.Host = "gemini" // only its hooks say whether it works
		h.logRef(c.agent.Folder, "refs/heads/"+branch, h.repo.Head(branch), "commit: Work")
		if i == 4 { // it has had only a preview
			c.below, c.isTested = h.changes[3], false
			c.pull.SetBase(c.below.branch)
		}
		if c.isAsked {
			c.pull.RequestReview("ann")
		}
		h.changes = append(h.changes, c)
	}
	bystander := h.begin("topic/draft") // its agent stays open, in the folder from which the user pushes
	bystander.pull.SetDraft(true)
	h.trunk.folder = bystander.agent.Folder
	return h
}

func (h *haste) step() {
	h.trunk.step()
	for _, c := range h.changes {
		if !c.isMerged {
			h.serve(c)
			h.goOn(c)
		}
	}

	time.Sleep(time.Duration(30+h.rng.IntN(150)) * time.Second) // on the fake clock
	if err := h.watcher.run(h.Context()); err != nil {
		h.Fatal(err)
	}
	for _, mail := range h.news {
		if c := h.find(mail.Branch); c != nil && mail.Wake && c.isOpen && c.hasWish && h.rng.IntN(4) > 0 { // some agents do nothing
			h.beginTurn(c)
		}
	}
	h.news = nil

	branches, findings, err := h.service.Builds.Report(h.Context())
	if err != nil {
		h.Fatal(err)
	}
	for _, finding := range h.notified(findings) {
		if c := h.find(finding.Branch.Branch); strings.Contains(finding.Text, "has failed since") {
			h.trunk.tell(finding.Text)
		} else if c != nil && !c.isMerged {
			h.attend(c, finding.Text)
		}
	}
	for _, b := range branches {
		if strings.HasPrefix(b.Wait.Command, "gh pr merge") && !strings.Contains(b.Wait.Text, "no check has run") {
			h.merge(h.find(b.Branch), b.Wait.Text)
		}
	}
}

// notified returns the findings of which the user is notified now.
func (h *haste) notified(findings []builds.Finding) (told []builds.Finding) {
	var entries []notify.Entry
	for _, finding := range findings {
		if finding.Key != "" && !finding.Wait.Notice.IsTooNew {
			entries = append(entries, notify.Entry{Key: finding.Key, Once: finding.Once, Group: finding.Wait.Notice.Group})
		}
	}
	var sent []notify.Notification
	h.memory, sent = h.memory.Next(entries, time.Now().Unix())
	for _, notification := range sent {
		for _, entry := range notification.Entries {
			told = append(told, findings[slices.IndexFunc(findings, func(f builds.Finding) bool { return f.Key == entry.Key })])
		}
	}
	return told
}

func (h *haste) find(branch string) *change {
	if i := slices.IndexFunc(h.changes, func(c *change) bool { return c.branch == branch }); i >= 0 {
		return h.changes[i]
	}
	return nil
}

// serve does what the runner, the reviewer and a helpful colleague do.
func (h *haste) serve(c *change) {
	switch {
	case c.checks == "":
		c.run.End("success")
		c.checks = "success"
	case c.isAsked && h.rng.IntN(2) == 0:
		c.review = []string{"APPROVED", "APPROVED", "CHANGES_REQUESTED"}[h.rng.IntN(3)]
		c.isAsked, c.hasWish = false, c.review != "APPROVED"
		c.pull.Review("ann").Submit(c.review, "Hm.")
		if !c.hasWish && c.isOpen && h.rng.IntN(3) > 0 { // the approval asks for one more change, which its mail begins
			c.hasWish = true
			h.beginTurn(c)
		}
	case c.review == "CHANGES_REQUESTED" && c.hasWish && h.rng.IntN(3) == 0:
		c.pull.UpdateBranch("bob")
		c.run, c.checks, c.isTested = h.repo.Run(c.branch, "CI", "test"), "", c.below == nil
	}
}

func (h *haste) beginTurn(c *change) {
	if c.stepsOfWork == 0 {
		c.stepsOfWork = 2 + h.rng.IntN(3)
		h.fire(c, rules.HookEvent{UserTyped: true})
	}
}

func (h *haste) fire(c *change, event rules.HookEvent) {
	c.agent.RecordHook(time.Now(), event, rules.HookResult{})
	c.agent.Ended, c.isOpen = false, true
	records := h.service.Sessions.Records
	h.edit(func() error { return errors.Join(records.Save(c.agent), records.SavePushes(c.agent)) })
	records.Touch(c.agent)
}

// goOn lets an agent work. At the end of its turn it commits, and pushes unless that is refused. Some then quit.
func (h *haste) goOn(c *change) {
	if c.stepsOfWork == 0 {
		return
	}
	if c.stepsOfWork--; c.stepsOfWork > 0 {
		return
	}
	h.logRef(c.agent.Folder, "refs/heads/"+c.branch, fmt.Sprintf("%040x", h.rng.Uint64()), "commit: As wished")
	if c.isUnpushed = true; h.rng.IntN(2) == 0 {
		h.pushWork(c)
	}
	if h.fire(c, rules.HookEvent{TurnEnd: true}); h.rng.IntN(4) == 0 {
		c.isOpen = false
		h.edit(func() error { return h.service.Sessions.Records.CloseSession(c.agent) })
	}
}

func (h *haste) pushWork(c *change) {
	time.Sleep(time.Second) // on the fake clock
	h.pushFix(c.work)
	h.logRef(c.agent.Folder, "refs/heads/"+c.branch, h.repo.Head(c.branch), "commit (amend): As wished")
	c.hasWish, c.isUnpushed, c.isTested = false, false, c.below == nil
}

// attend has the user do the one thing that a pull request needs, other than a merge.
func (h *haste) attend(c *change, text string) {
	switch {
	case c.stepsOfWork > 0:
	case c.isUnpushed:
		h.pushWork(c)
	case c.hasWish:
		h.beginTurn(c)
	case c.review == "CHANGES_REQUESTED" && (c.below == nil || !c.below.isMerged || strings.Contains(text, "no new one")):
		c.pull.RequestReview("ann")
		c.isAsked = true
	case c.below != nil && c.below.isMerged:
		c.below = nil
		c.pull.SetBase("main")
	case strings.Contains(text, "no check has run"):
		h.warnings++
		c.run, c.checks, c.isTested = c.pull.Run("Tests", "test"), "", true
	}
}

func (h *haste) merge(c *change, offer string) {
	if c.hasWish || c.isUnpushed || c.stepsOfWork > 0 || c.review == "CHANGES_REQUESTED" {
		h.Errorf("the merge leaves out a commit or a requested change: %s; the truth is %+v", offer, *c)
	}
	if !c.isTested || c.checks == "" {
		h.Errorf("the merge lands untested: %s", offer)
	}
	c.pull.Merge()
	c.isMerged = true
	h.trunk.land(fmt.Sprintf("#%d", c.pull.Number))
}

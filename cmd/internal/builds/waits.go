package builds

import (
	"slices"
	"strings"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/inbox"
)

// BranchStatus is a watched branch with what it waits for.
type BranchStatus struct {
	WatchedBranch
	Wait waiting.Wait
	Name string // the branch's name, with its server if it has a namesake
	// SeenAt is the Unix second at which the summary was last known to be true, or 0 if it has never been
	// polled. While the poller polls the branch of an open session, that is now.
	SeenAt int64

	earlierMerge waiting.Wait // of a branch that has new work since
}

// statuses returns what each branch waits for (SEE-4).
func (f buildFacts) statuses() []BranchStatus {
	all := make([]BranchStatus, len(f.branches))
	upstreams := UpstreamsOf(f.branches)
	for i, b := range f.branches {
		facts := f.waitFacts(b, upstreams)
		wait := waiting.For(facts)
		if b.Session != nil && wait.MayDependOnRest() {
			// Only now does it matter what the session is doing, which takes several files to find out.
			facts.Session = b.withAvailability(facts, f.observe(b.Session))
			wait = waiting.For(facts)
		}
		if wait.MayDependOnLocal() {
			facts.Local = f.readLocal(b)
			wait = waiting.For(facts)
		}

		name := b.Branch + b.OnServer(upstreams)
		all[i] = BranchStatus{WatchedBranch: b, Wait: wait, Name: name, SeenAt: facts.KnownAt}
		if !b.IsOver() {
			all[i].earlierMerge = waiting.ForMerge(facts)
		}
	}
	return all
}

// withAvailability returns facts.Session, completed with what the open session is doing.
func (b WatchedBranch) withAvailability(facts waiting.Facts, state session.Availability) waiting.Session {
	isAboutBranch := func(item inbox.Item) bool { return stops.IsAbout(item, b.Repo, b.Branch) }
	givesWork := func(item inbox.Item) bool { return !stops.IsBareApproval(item) }
	expectsVerdict := b.AwaitsVerdict && facts.IsWatched
	hasOnlyApprovals := len(state.Mail) > 0 && !slices.ContainsFunc(state.Mail, givesWork)

	s := facts.Session
	s.IsBusy = state.IsBusy
	s.CannotWake = state.CannotWake
	s.AwaitsReminder = state.AwaitsReminder
	s.RecalledAt = state.RecalledAt
	s.AwaitsNews = expectsVerdict || slices.ContainsFunc(state.Mail, isAboutBranch)
	s.MayGoOn = state.MayGoOn || s.AwaitsNews
	s.AwaitsOnlyApproval = hasOnlyApprovals && !b.AwaitsVerdict && !state.AwaitsReminder
	return s
}

// waitFacts returns the facts about a branch. An open session counts as busy.
func (f buildFacts) waitFacts(b WatchedBranch, all []session.Upstream) waiting.Facts {
	facts := WaitFacts(serverOf(f.servers, b.Upstream, b.Verdict.Forge), b.Upstream, b.BranchSummary, f.now)
	facts.Place += b.OnServer(all)
	facts.Session = f.sessionOf(b)
	facts.Landings = f.landingsIn(b.Upstream)
	facts.HasOutlastedWatch = b.Closed.HasOutlastedWatch()

	isMute := func(a storedAlert) bool { return a.Code == WatchMuted && a.branch.Same(b.Upstream) }
	facts.IsMuted = slices.ContainsFunc(f.alerts, isMute)

	isWanted := b.Session != nil || b.Closed.State == rules.Watching || b.Closed.HasOpenPull
	facts.IsWatched = isWanted && !f.pollerIsDown

	below := b.Upstream
	below.Branch = b.Open.Base
	facts.IsBelowUnwatched = b.Open.Below.IsOpen() && !slices.ContainsFunc(all, below.Same)

	isFailedPoll := func(a storedAlert) bool { return a.isOwn && a.Code != WatchMuted && a.branch.Same(b.Upstream) }
	isCurrent := b.Session != nil && facts.IsWatched && b.Polled && !slices.ContainsFunc(f.alerts, isFailedPoll)
	if !isCurrent {
		facts.KnownAt = max(b.Closed.PolledAt, b.Since, b.Open.Since, b.LastedUntil)
	}
	return facts
}

// sessionOf returns what the records say about the session of a branch, whether it is open or closed.
func (f buildFacts) sessionOf(b WatchedBranch) waiting.Session {
	own := waiting.Session{Name: b.Agent()}
	own.Pushed, own.PushedAt = b.LastPush()

	if s := b.Session; s != nil {
		own.IsBusy = true
		own.IsOnBranch = b.Same(s.Upstream)
		own.Host = s.Host
		own.HasNoHooks = s.HooksRemoved
		own.Terminal = s.Terminal()
		own.ActiveAt = time.UnixMicro(max(s.WorkedAt, s.ShownAt)).Unix()
		return own
	}

	own.IsClosed = true
	own.ActiveAt = max(b.Closed.WorkedAt, b.Closed.PushedAt)
	if f.folderExists(b.Closed.Folder) {
		own.Host = b.Closed.AgentHost
		own.Folder = b.Closed.Folder
		own.ResumeCommand = session.ResumeCommand(b.Closed)
	}
	return own
}

// WaitFacts returns the facts about a branch that has just been polled, apart from those of its session.
func WaitFacts(server forges.Server, u session.Upstream, summary BranchSummary, now time.Time) waiting.Facts {
	pageOf := func(commit string) string {
		if strings.Trim(commit, "0123456789abcdef") != "" { // a forged one could lead to another page (WATCH-11)
			commit = ""
		}
		return server.CommitPage(u.Repo, commit)
	}
	facts := waiting.Facts{
		Summary: summary, Now: now, KnownAt: now.Unix(), IsWatched: true,
		Branch: u.Branch, RepoName: u.Repo, Place: u.Branch + " of " + u.Repo, Repo: strings.ToLower(server.Name + "/" + u.Repo),
		Link: pageOf(summary.Head), MergeLink: pageOf(summary.Merge.FirstFailure()),
	}
	if summary.HasOpenPull() {
		facts.Link, facts.MergeCommand = summary.PullURL, mergeCommand(server, summary, u)
	}
	return facts
}

// waitFindings returns a finding for each wait that is listed, apart from those that redBaseFindings sums up.
func waitFindings(statuses []BranchStatus) (findings []Finding) {
	for _, branch := range statuses {
		for _, w := range []waiting.Wait{branch.earlierMerge, branch.Wait} {
			if w.IsListed && w.Reason != waiting.BrokeBase {
				findings = append(findings, branch.finding(w))
			}
		}
	}
	return findings
}

// finding returns the finding for a wait of the branch.
func (b BranchStatus) finding(w waiting.Wait) Finding {
	finding := Finding{Agent: b.Agent(), Branch: b.Upstream, Text: w.Text, Remedy: w.Remedy(), Wait: w, Command: []string{"log", b.Agent()}}
	if b.Agent() == "" { // the user's own push
		finding.Command = []string{"log"}
	}
	if w.Reason == waiting.ChecksUnseen {
		finding.Command = []string{"watch", "--once"}
	}
	if w.Notifies {
		reason, topic := w.Notice.Topic, string(w.Reason)
		if w.Reason == waiting.Failed { // the stored notifications and events have these words
			reason, topic = "red", "red branch"
		}
		finding.Key, finding.Topic, finding.Once = reason+" "+BranchKey(b.Upstream)+" "+w.Notice.Occasion, topic, true
	}
	return finding
}

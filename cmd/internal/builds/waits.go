package builds

import (
	"slices"
	"strings"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/forges"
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
	all, upstreams := make([]BranchStatus, len(f.branches)), UpstreamsOf(f.branches)
	for i, b := range f.branches {
		name := b.Branch + b.OnServer(upstreams)
		facts := f.waitFacts(b, upstreams)
		wait := waiting.For(facts)
		if b.Session != nil && wait.MayDependOnRest() {
			// Only now does it matter what the session is doing, which takes several files to find out.
			state := f.observe(b.Session)
			facts.Session.IsBusy, facts.Session.CannotWake = state.IsBusy, state.CannotWake
			isAboutBranch := func(item inbox.Item) bool { return stops.IsAbout(item, b.Repo, b.Branch) }
			facts.Session.AwaitsNews = b.AwaitsVerdict && facts.IsWatched || slices.ContainsFunc(state.Mail, isAboutBranch)
			facts.Session.MayGoOn, facts.Session.AwaitsReminder = state.MayGoOn || facts.Session.AwaitsNews, state.AwaitsReminder
			givesWork := func(item inbox.Item) bool { return !stops.IsBareApproval(item) }
			facts.Session.AwaitsOnlyApproval = len(state.Mail) > 0 && !slices.ContainsFunc(state.Mail, givesWork) && !b.AwaitsVerdict && !state.AwaitsReminder
			wait = waiting.For(facts)
		}
		if wait.MayDependOnLocal() {
			facts.Local = f.readLocal(b)
			wait = waiting.For(facts)
		}
		all[i] = BranchStatus{WatchedBranch: b, Wait: wait, Name: name, SeenAt: facts.KnownAt}
		if !b.IsOver() {
			all[i].earlierMerge = waiting.ForMerge(facts)
		}
	}
	return all
}

// waitFacts returns the facts about a branch. An open session counts as busy.
func (f buildFacts) waitFacts(b WatchedBranch, all []session.Upstream) waiting.Facts {
	facts := WaitFacts(serverOf(f.servers, b.Upstream, b.Verdict.Forge), b.Upstream, b.BranchSummary, f.now)
	facts.Place += b.OnServer(all)
	facts.IsMuted = slices.ContainsFunc(f.alerts, func(a storedAlert) bool { return a.Code == WatchMuted && a.branch.Same(b.Upstream) })
	facts.IsWatched = !f.pollerIsDown && (b.Session != nil || b.Closed.State == rules.Watching || b.Closed.HasOpenPull)
	facts.Landings = f.landingsIn(b.Upstream)
	facts.HasOutlastedWatch = b.Closed.HasOutlastedWatch()
	below := b.Upstream
	below.Branch = b.Open.Base
	facts.IsBelowUnwatched = b.Open.Below.IsOpen() && !slices.ContainsFunc(all, below.Same)

	isFailing := slices.ContainsFunc(f.alerts, func(a storedAlert) bool { return a.isOwn && a.Code != WatchMuted && a.branch.Same(b.Upstream) })
	if isCurrent := b.Session != nil && facts.IsWatched && b.Polled && !isFailing; !isCurrent {
		facts.KnownAt = max(b.Closed.PolledAt, b.Since, b.Open.Since, b.LastedUntil)
	}

	own := waiting.Session{Name: b.Agent(), IsClosed: b.Session == nil, IsBusy: b.Session != nil}
	own.Pushed, own.PushedAt = b.LastPush()
	own.ActiveAt = max(b.Closed.WorkedAt, b.Closed.PushedAt)
	if s := b.Session; s != nil {
		own.IsOnBranch, own.Host, own.HasNoHooks = b.Same(s.Upstream), s.Host, s.HooksRemoved
		own.Terminal, own.ActiveAt = s.Terminal(), time.UnixMicro(max(s.WorkedAt, s.ShownAt)).Unix()
	} else if f.folderExists(b.Closed.Folder) {
		own.Host, own.Folder, own.ResumeCommand = b.Closed.AgentHost, b.Closed.Folder, session.ResumeCommand(b.Closed)
	}
	facts.Session = own
	return facts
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
		if w.Reason == waiting.Failed { // earlier releases have notified and recorded it under these words
			reason, topic = "red", "red branch"
		}
		finding.Key, finding.Topic, finding.Once = reason+" "+BranchKey(b.Upstream)+" "+w.Notice.Occasion, topic, true
	}
	return finding
}

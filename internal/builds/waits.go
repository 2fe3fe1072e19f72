package builds

import (
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/domain/forges"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/domain/waiting"
	"github.com/tundish-go/tundish/internal/session"
)

// BranchStatus is a watched branch with what it waits for.
type BranchStatus struct {
	WatchedBranch
	Wait waiting.Wait
	Name string // the branch's name, with its server if it has a namesake
	// SeenAt is the Unix second at which the summary was last known to be true, or 0 if it has never been
	// polled. While the poller polls the branch of an open session, that is now.
	SeenAt int64
}

// statuses returns what each branch waits for (SEE-4).
func (f buildFacts) statuses() []BranchStatus {
	all, upstreams := make([]BranchStatus, len(f.branches)), UpstreamsOf(f.branches)
	for i, b := range f.branches {
		name := b.Branch + b.OnServer(upstreams)
		facts := f.waitFacts(b, upstreams)
		wait := waiting.For(facts)
		if b.Session != nil && (wait.For == waiting.Agent || wait.For == waiting.Author || wait.Reason == waiting.BaseFails) {
			// Only now does it matter what the session is doing, which takes several files to find out.
			facts.Session.IsBusy, facts.Session.CannotWake = f.observe(b.Session)
			wait = waiting.For(facts)
		}
		all[i] = BranchStatus{WatchedBranch: b, Wait: wait, Name: name, SeenAt: facts.KnownAt}
	}
	return all
}

// waitFacts returns the facts about a branch. An open session counts as busy.
func (f buildFacts) waitFacts(b WatchedBranch, all []session.Upstream) waiting.Facts {
	facts := WaitFacts(serverOf(f.servers, b.Upstream, b.Verdict.Forge), b.Upstream, b.BranchSummary, f.now)
	facts.Place += b.OnServer(all)
	facts.IsMuted = slices.ContainsFunc(f.alerts, func(a storedAlert) bool { return a.Code == WatchMuted && a.branch.Same(b.Upstream) })
	facts.IsWatched = !f.pollerIsDown && (b.Session != nil || b.Closed.State == rules.Watching || b.Closed.HasOpenPull)

	isFailing := slices.ContainsFunc(f.alerts, func(a storedAlert) bool { return a.isOwn && a.Code != WatchMuted && a.branch.Same(b.Upstream) })
	if isCurrent := b.Session != nil && facts.IsWatched && b.Polled && !isFailing; !isCurrent {
		facts.KnownAt = max(b.Closed.PolledAt, b.Since, b.Open.Since)
	}

	own := waiting.Session{Name: b.Agent(), IsClosed: b.Session == nil, IsBusy: b.Session != nil}
	own.Pushed, own.PushedAt = b.LastPush()
	own.ActiveAt = max(b.Closed.WorkedAt, b.Closed.PushedAt)
	if s := b.Session; s != nil {
		own.Terminal, own.ActiveAt = s.Terminal(), time.UnixMicro(max(s.WorkedAt, s.ShownAt)).Unix()
	} else if f.folderExists(b.Closed.Folder) {
		own.Host, own.Folder, own.ResumeCommand = b.Closed.AgentHost, b.Closed.Folder, session.ResumeCommand(b.Closed)
	}
	facts.Session = own
	return facts
}

// WaitFacts returns the facts about a branch that has just been polled, apart from those of its session.
func WaitFacts(server forges.Server, u session.Upstream, summary BranchSummary, now time.Time) waiting.Facts {
	commit := summary.Head
	if strings.Trim(commit, "0123456789abcdef") != "" { // a forged one could lead to another page (WATCH-11)
		commit = ""
	}
	facts := waiting.Facts{
		Summary: summary, Now: now, KnownAt: now.Unix(), IsWatched: true,
		Branch: u.Branch, Place: u.Branch + " of " + u.Repo, Link: server.CommitPage(u.Repo, commit),
	}
	if summary.HasOpenPull() {
		facts.Link, facts.MergeCommand = summary.PullURL, mergeCommand(server, summary, u)
	}
	return facts
}

// finding returns the finding for a branch whose wait is listed.
func (b BranchStatus) finding() Finding {
	w := b.Wait
	finding := Finding{Agent: b.Agent(), Text: w.Text, Remedy: w.Remedy(), Wait: w, Command: []string{"log", b.Agent()}}
	if w.Reason == waiting.ChecksUnseen {
		finding.Command = []string{"watch", "--once"}
	}
	if w.Notifies {
		reason, topic := string(w.Reason), string(w.Reason)
		if w.Reason == waiting.Failed { // earlier releases have notified and recorded it under these words
			reason, topic = "red", "red branch"
		}
		finding.Key, finding.Topic, finding.Once = reason+" "+BranchKey(b.Upstream)+" "+b.Head, topic, true
	}
	return finding
}

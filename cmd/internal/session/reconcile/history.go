package reconcile

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// snapshot holds the pushes of the attended sessions before a change, so that the differences can
// be added to the history afterward (LOG-1).
type snapshot map[*rules.Session][]rules.Push

func snapshotOf(set *rules.KnownSessions) snapshot {
	before := snapshot{}
	for _, s := range set.Open {
		if !s.Headless {
			before[s] = slices.Clone(s.Pushes.Branches)
		}
	}
	return before
}

// recordChanges adds to the history what has changed since the snapshot before: the start of a new
// session, or the new pushes of a session that was already open. So the earlier pushes of a resumed
// conversation are not recorded again. isSaved says whether the session's record was saved. A start
// is recorded only then, but pushes always are, because they are stored separately.
func (r *Reconciler) recordChanges(before snapshot, s *rules.Session, isSaved bool) {
	known, wasOpen := before[s]
	if !wasOpen {
		if isSaved && !s.Headless {
			r.Records.RecordEvent(history.Event{Kind: history.Started, Agent: s.Name, Host: s.Host, Folder: s.Folder, Repo: s.Upstream.Repo, Branch: git.CheckedOut(s.Folder)})
		}
		return
	}
	for _, push := range s.Pushes.Branches {
		// The poller can find a push before the hook reports the command that made it. The push is
		// then recorded a second time, with that direct evidence.
		isRecorded := slices.ContainsFunc(known, func(old rules.Push) bool {
			return old.Same(push.Upstream) && old.Commit == push.Commit && old.Evidence.IsDirect() == push.Evidence.IsDirect()
		})
		if !isRecorded {
			r.addPushToHistory(s, push)
		}
	}
}

func (r *Reconciler) addPushToHistory(s *rules.Session, push rules.Push) {
	event := history.Event{At: timeOf(push), Kind: history.Pushed, Agent: s.Name, Repo: push.Repo, Branch: push.Branch, Commit: push.Commit}
	if !push.Evidence.IsDirect() {
		event.Reason = history.Indirect
	}
	r.Records.RecordEvent(event)
}

// timeOf returns the latest time at which a push can have ended. Git logs whole seconds.
func timeOf(push rules.Push) time.Time {
	if latest := time.UnixMicro(push.LoggedAt).Add(time.Second); push.LoggedAt != 0 && latest.Before(time.Now()) {
		return latest
	}
	return time.Now()
}

// recordClosed adds the end of a session to the history. If its host had ended already, the true
// time of the end is unknown.
func (r *Reconciler) recordClosed(s *rules.Session, hostHadEnded bool) {
	if s.Headless {
		return
	}
	event := history.Event{Kind: history.Closed, Agent: s.Name}
	if hostHadEnded {
		event.Reason = history.FoundClosed
	}
	r.Records.RecordEvent(event)
}

// Package pushes finds out which session has made which push. Hooks record where and when a session
// works, and git's logs record what was pushed. A [Finder] reads both, lets the rules in
// cmd/internal/domain/session compare them, and stores the result with the session. Start with
// [Finder.FindPushes].
package pushes

import (
	"context"
	"errors"
	"io/fs"
	"math"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
)

const (
	// overlap is how far the period of each search overlaps that of the previous search, because
	// some file systems round their timestamps.
	overlap = 2 * time.Second
	// searchTimeout limits the search for one session, because a repository can make git hang.
	searchTimeout = 5 * time.Second
)

// Finder finds the pushes of sessions. It is not safe for concurrent use.
type Finder struct {
	sessions  *reconcile.Reconciler
	nextQuery map[rules.Candidate]int64 // the Unix second before which the server is not queried again
}

// NewFinder returns a Finder for the sessions that a Reconciler manages.
func NewFinder(sessions *reconcile.Reconciler) *Finder {
	return &Finder{sessions: sessions, nextQuery: map[rules.Candidate]int64{}}
}

// FindPushes assigns to each session the pushes that git has logged for it since the last search.
// While no remote-tracking branch changes, it reads no log, starts no program and writes nothing.
// Whatever it cannot finish is left for the next search.
func (f *Finder) FindPushes(ctx context.Context, in *app.Internal, sessions ...*rules.Session) (err error) {
	began := time.Now()
	changed := map[git.Repository]time.Time{}
	foundPushes := map[*rules.Session][]rules.FoundPush{}
	var searched []*rules.Session
	for _, s := range sessions {
		if len(s.Recipes) == 0 {
			continue
		}
		work := f.sessions.Records.Work(s)
		repositories := changedRepositories(work, changed)
		if len(repositories) == 0 {
			continue
		}
		s.Pushes = f.sessions.Records.Pushes(s)
		var failed error
		foundPushes[s], failed = search(ctx, f.sessions.Lookup, s, work, repositories, math.MaxInt64)
		if failed == nil && !slices.ContainsFunc(work.Worktrees(), isForbidden) {
			searched = append(searched, s)
		}
		err = errors.Join(err, failed)
	}

	if failed := f.store(ctx, in, foundPushes); failed != nil {
		return errors.Join(err, failed)
	}
	for _, s := range searched {
		if f.sessions.Records.ByKey(s.Key) == nil { // it was closed meanwhile, so FindLastPushes must find its pushes again
			continue
		}
		err = errors.Join(err, f.sessions.Records.AddWork(ctx, s, rules.Work{SearchedUntil: began.Add(-overlap).UnixMicro()}))
	}
	return err
}

// isForbidden reports whether this process may not read a worktree, so that another must search it.
func isForbidden(worktree string) bool {
	return errors.Is(git.CheckReadable(worktree), fs.ErrPermission)
}

// Unreadable returns the worktrees of some sessions in which this process finds no repository.
func (f *Finder) Unreadable(sessions []*rules.Session) (worktrees []string) {
	for _, s := range sessions {
		work := f.sessions.Records.Work(s)
		worktrees = append(worktrees, work.Worktrees()...)
	}
	slices.Sort(worktrees)
	return slices.DeleteFunc(slices.Compact(worktrees), func(worktree string) bool { return git.CheckReadable(worktree) == nil })
}

// changedRepositories returns the repositories in a work journal in which a remote-tracking branch
// has changed since the last search. changed caches the time of that change for each repository.
func changedRepositories(work rules.Work, changed map[git.Repository]time.Time) []*repository {
	since := time.UnixMicro(work.SearchFrom()).Add(-overlap)
	return slices.DeleteFunc(repositoriesOf(work), func(r *repository) bool {
		if _, known := changed[r.Repository]; !known {
			changed[r.Repository] = r.RemotesChanged()
		}
		return changed[r.Repository].Before(since)
	})
}

// InThisContainer returns the sessions in this PID namespace. The paths of other sessions may not
// be valid here, so those sessions search for their own pushes (SES-18.7).
func InThisContainer(sessions []*rules.Session) []*rules.Session {
	here := process.PIDNamespace()
	return slices.DeleteFunc(slices.Clone(sessions), func(s *rules.Session) bool { return s.PIDNamespace != here })
}

// search returns the recent pushes in some repositories that would change the record of a session.
// It ignores those after until, a Unix microsecond.
func search(ctx context.Context, lookup searchpath.Lookup, s *rules.Session, work rules.Work, repositories []*repository, until int64) (foundPushes []rules.FoundPush, err error) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	for _, r := range repositories {
		spellings := func() []string { return r.spellings(s) }
		logged := r.Pushes(time.UnixMicro(work.SearchFrom()), spellings)
		logged = slices.DeleteFunc(logged, func(push git.Push) bool { return push.At.Earliest > until })
		found, failed := r.findPushes(ctx, lookup, s, work, logged, nil)
		foundPushes, err = append(foundPushes, found...), errors.Join(err, failed)
	}
	return foundPushes, err
}

// Call describes the git push commands in the tool calls that a session has just finished.
type Call struct {
	Spans  []rules.Span // one for each worktree in which they may have run
	Words  []string     // the distinct words of the commands
	Pushes [][]string   // the operands of each push
}

// AfterCall assigns the pushes of a call to its session at once. It first tries the branches that
// the call names or that are checked out, which is fast in a repository of any size. If git has
// logged a push of one of them, the other branches are left to the next FindPushes. Otherwise it
// checks for pushes that git does not log, and then searches all branches.
func (f *Finder) AfterCall(ctx context.Context, in *app.Internal, s *rules.Session, call Call) (err error) {
	s.Pushes = f.sessions.Records.Pushes(s)
	work, during := f.sessions.Records.Work(s), rules.Moment{Earliest: call.Spans[0].From, Latest: call.Spans[0].Until}

	var foundPushes []rules.FoundPush
	anyLogged := false
	for _, r := range repositoriesOf(work) {
		worktrees := r.worktreesOf(call.Spans)
		if len(worktrees) == 0 {
			continue
		}

		names := slices.Concat(call.Pushes...)
		for _, worktree := range worktrees {
			names = append(names, git.CheckedOut(worktree))
		}
		logged := r.PushesOf(git.BranchesIn(slices.Concat(names, call.Words)), time.UnixMicro(during.Earliest))
		found, failed := r.findPushes(ctx, f.sessions.Lookup, s, work, logged, git.BranchesIn(names))
		foundPushes, err = append(foundPushes, found...), errors.Join(err, failed)
		anyLogged = anyLogged || len(logged) > 0
	}

	if !anyLogged {
		found, failed := findUnlogged(ctx, f.sessions.Lookup, work, call, during)
		foundPushes, err = append(foundPushes, found...), errors.Join(err, failed)
	}

	err = errors.Join(err, f.store(ctx, in, map[*rules.Session][]rules.FoundPush{s: foundPushes}))
	if !anyLogged {
		err = errors.Join(err, f.FindPushes(ctx, in, s))
	}
	return err
}

// store lets the rules attribute the found pushes, and updates the given sessions.
func (f *Finder) store(ctx context.Context, in *app.Internal, foundPushes map[*rules.Session][]rules.FoundPush) error {
	changes := map[*rules.Session]func(*rules.KnownSessions, *rules.Session, int64){}
	for s, ofSession := range foundPushes {
		if len(ofSession) == 0 {
			continue
		}
		changes[s] = func(set *rules.KnownSessions, stored *rules.Session, now int64) {
			f.attribute(set, stored, ofSession, now)
		}
	}
	return f.update(ctx, in, changes)
}

// attribute lets the rules attribute the pushes that were found for s. now is the inbox's time as a
// Unix second. It may differ from the time of this machine, by which git has logged the pushes.
func (f *Finder) attribute(set *rules.KnownSessions, s *rules.Session, foundPushes []rules.FoundPush, now int64) {
	for _, foundPush := range foundPushes {
		foundPush.Upstream = f.sessions.Records.Resolve(foundPush.Upstream)
		foundPush.At = now - max(0, int64(time.Since(time.UnixMicro(foundPush.LoggedAt)).Seconds()))
		set.AttributePush(s, foundPush)
	}
}

// update applies changes to the stored records of some sessions in one step, and copies the results
// back. Each change receives the inbox's time as a Unix second.
func (f *Finder) update(ctx context.Context, in *app.Internal, changes map[*rules.Session]func(*rules.KnownSessions, *rules.Session, int64)) error {
	if len(changes) == 0 {
		return nil
	}

	renewed := map[*rules.Session]*rules.Session{}
	err := f.sessions.Run(ctx, in, func(ctx context.Context, set *rules.KnownSessions) (*rules.Session, error) {
		now, err := in.Now(ctx)
		for _, stored := range set.Open {
			for s, change := range changes {
				if err == nil && s.Key == stored.Key {
					change(set, stored, now)
					renewed[s] = stored
				}
			}
		}
		return nil, err
	})
	if err != nil {
		return err
	}

	for s, stored := range renewed {
		*s = *stored
	}
	return nil
}

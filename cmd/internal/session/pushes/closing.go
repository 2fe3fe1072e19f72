package pushes

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// FindLastPushes finds and confirms the pushes of the closing sessions, so that their checks are
// watched (WATCH-14.7). The poller does this, because a hook that closes a session has no time.
// Whatever FindLastPushes cannot finish is left for its next call.
func (f *Finder) FindLastPushes(ctx context.Context, in *app.Internal, query QueryHead) error {
	closing := f.sessions.Records.ClosingSessions()
	if len(closing) == 0 {
		return nil
	}
	now, err := in.Now(ctx)
	if err != nil {
		return err
	}

	// Another session may have stronger evidence for a push, whether it is open or closing.
	open := f.sessions.Records.Sessions()
	rivals := &rules.KnownSessions{Open: slices.Concat(open, closing)}
	searchable, remotesChangedAt := InThisContainer(closing), map[git.Repository]time.Time{}
	for _, s := range closing {
		if s.IsResumedBy(open) { // the open session has its journal and its candidates
			err = errors.Join(err, f.sessions.DropClosing(ctx, s))
			continue
		}
		var searchErr error
		if slices.Contains(searchable, s) {
			work := f.sessions.Records.Work(s)
			var foundPushes []rules.FoundPush
			foundPushes, searchErr = search(ctx, f.sessions.Lookup, s, work, changedRepositories(work, remotesChangedAt), s.ClosedAt().UnixMicro())
			f.attribute(rivals, s, foundPushes, now)
		}
		for c, push := range f.resolveCandidates(ctx, query, s, now) {
			rivals.ResolveCandidate(s, c, push)
		}
		staysClosing := s.StaysClosing(searchErr != nil, time.Now())
		err = errors.Join(err, searchErr, f.sessions.UpdateClosing(ctx, s, staysClosing))
	}
	return err
}

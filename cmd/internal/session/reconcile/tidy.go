package reconcile

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
)

const (
	// tidyStep limits the time of each pass over old sessions, because a hook waits for the pass.
	// The remaining sessions are left to a later day's pass.
	tidyStep = 250 * time.Millisecond
	// removalBatch is how many sessions are removed in one transaction.
	removalBatch = 25
)

// tidy removes stored command lines from old records. About once a day, it also cleans up after the
// sessions whose folders were deleted. After a week their names are freed, unless they have unread
// messages. After 30 days their mail is removed too (SES-8).
func (r *Reconciler) tidy(ctx context.Context, in *app.Internal, set *rules.KnownSessions) error {
	r.Records.Scrub()
	old, ran := r.Records.Tidy()
	if !ran {
		return nil
	}
	if anyNamed := r.updateGoneMarkers(); anyNamed {
		if err := r.freeNames(ctx, in, set, old); err != nil {
			return err
		}
	}
	return r.removeGone(ctx, in, set)
}

// updateGoneMarkers calls updateGoneMarker for as many closed sessions as tidyStep allows. It
// reports whether any of them has an automatic name.
func (r *Reconciler) updateGoneMarkers() (anyNamed bool) {
	closed := r.Records.ShuffledClosed()
	deadline := time.Now().Add(tidyStep)
	for s := range closed {
		if s.HasOwnName() {
			r.updateGoneMarker(s)
			anyNamed = true
		}
		if time.Now().After(deadline) {
			break
		}
	}
	return anyNamed
}

// updateGoneMarker marks a closed session as gone if its folder is deleted, and removes the marker
// if the folder is back. It reports whether the session is now marked.
func (r *Reconciler) updateGoneMarker(s *rules.Session) (deleted bool) {
	if !r.FolderDeleted(s) {
		r.Records.UnmarkGone(s.Name)
		return false
	}
	if known, _ := r.Records.Gone(s.Name); known == nil || s.Supersedes(known) {
		return r.Records.MarkGone(s) == nil // on failure, the next day's run marks it
	}
	return true
}

// freeNames removes the subscriptions and the records of those old sessions whose folders are
// deleted.
func (r *Reconciler) freeNames(ctx context.Context, in *app.Internal, set *rules.KnownSessions, old []*rules.Session) error {
	var names []string
	for _, s := range old {
		deleted := r.updateGoneMarker(s)
		if set.ShouldForget(s.Name, rules.Absence{For: time.Since(time.UnixMicro(s.WorkedAt)), FolderExists: !deleted}) {
			names = append(names, s.Name)
		}
	}
	forgotten, err := in.ForgetSessions(ctx, names) // also removes unused branch subscriptions
	if err != nil {
		return err
	}

	for _, name := range forgotten {
		r.Records.Forget(name)
	}
	return nil
}

// removeGone removes the sessions whose folders have been gone for long, with their mail.
func (r *Reconciler) removeGone(ctx context.Context, in *app.Internal, set *rules.KnownSessions) error {
	gone, user, batch := r.Records.GoneFor(rules.RetentionPeriod), r.Records.User(), map[string]string{}
	deadline := time.Now().Add(tidyStep)
	for s := range gone {
		if set.InUse(s.Name) || !r.stillGone(s) {
			r.Records.UnmarkGone(s.Name)
			continue
		}
		batch[s.Name] = user + s.NameFolder()
		if len(batch) < removalBatch {
			continue
		}
		if err := r.remove(ctx, in, batch); err != nil || time.Now().After(deadline) {
			return err
		}
		clear(batch)
	}
	return r.remove(ctx, in, batch)
}

func (r *Reconciler) remove(ctx context.Context, in *app.Internal, folderIDByName map[string]string) error {
	if len(folderIDByName) == 0 {
		return nil
	}
	done, err := in.RemoveSessions(ctx, folderIDByName, rules.Week)
	if err != nil {
		return err
	}

	for _, name := range done {
		r.Records.Forget(name)
		r.Records.UnmarkGone(name)
	}
	return nil
}

// stillGone reports whether the folder of a gone session is still deleted, and no later session has
// had its name.
func (r *Reconciler) stillGone(gone *rules.Session) bool {
	last := r.Records.ClosedAs(gone.Name)
	return (last == nil || !last.Supersedes(gone)) && r.FolderDeleted(gone)
}

// Gone returns the last session that had a name, if that session's folder is deleted, and the time
// at which the deletion was noticed. Otherwise it returns nil.
func (r *Reconciler) Gone(name string) (s *rules.Session, since time.Time) {
	s, since = r.Records.Gone(name)
	if s != nil && r.stillGone(s) {
		return s, since
	}
	s = r.Records.ClosedAs(name)
	if s != nil && s.HasOwnName() && r.FolderDeleted(s) {
		return s, time.Now() // the next tidy notices it
	}
	return nil, time.Time{}
}

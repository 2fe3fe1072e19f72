package records

import (
	"iter"
	"math/rand/v2"
	"os"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// MarkGone saves a copy of a closed record whose folder was deleted. The copy's modification time
// is when the deletion was noticed. Forget leaves the copy, so that the session's mail can be
// removed later.
func (r *Store) MarkGone(s *session.Session) error {
	return r.replace(r.path(goneFolder, hash(s.Name)), append(head(s), body(s)...))
}

// UnmarkGone removes the copy that MarkGone has saved, if any. If that fails, the next day's
// cleanup tries again.
func (r *Store) UnmarkGone(name string) { _ = os.Remove(r.path(goneFolder, hash(name))) }

// Gone returns the record that MarkGone has saved for a name, or nil, and when it was saved.
func (r *Store) Gone(name string) (s *session.Session, since time.Time) {
	path := r.path(goneFolder, hash(name))
	return readRecord(path), modTime(path)
}

// GoneFor yields the records that MarkGone saved more than age ago, in random order.
func (r *Store) GoneFor(age time.Duration) iter.Seq[*session.Session] {
	return r.shuffled(goneFolder, r.olderThan(goneFolder, age))
}

// ShuffledClosed yields the same records as Closed, but reads each one only when it is needed. The
// order is random, so that a caller who always stops early still sees all of them eventually.
func (r *Store) ShuffledClosed() iter.Seq[*session.Session] {
	entries, _ := os.ReadDir(r.path(closedFolder, "")) // without the folder there are none
	files := make([]string, len(entries))
	for i, entry := range entries {
		files[i] = entry.Name()
	}
	return r.shuffled(closedFolder, files)
}

func (r *Store) shuffled(folder string, files []string) iter.Seq[*session.Session] {
	return func(yield func(*session.Session) bool) {
		for _, i := range rand.Perm(len(files)) {
			if s := readRecord(r.path(folder, files[i])); s != nil && !yield(s) {
				return
			}
		}
	}
}

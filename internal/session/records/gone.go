package records

import (
	"iter"
	"math/rand/v2"
	"os"
	"time"

	"github.com/tundish-go/tundish/internal/domain/session"
)

// MarkGone keeps a copy of a closed record whose folder was deleted. The time of that file says
// since when. It outlives Forget, so that the session's mail can be removed later.
func (r *Store) MarkGone(s *session.Session) error {
	return r.replace(r.path(goneFolder, hash(s.Name)), append(head(s), body(s)...))
}

// UnmarkGone removes that copy, if there is one.
func (r *Store) UnmarkGone(name string) { _ = os.Remove(r.path(goneFolder, hash(name))) } // or else tomorrow

// Gone returns what MarkGone has kept for a name, or nil.
func (r *Store) Gone(name string) (s *session.Session, since time.Time) {
	path := r.path(goneFolder, hash(name))
	return readRecord(path), modTime(path)
}

// GoneFor yields the records that MarkGone has kept for longer than some time, as SomeClosed does.
func (r *Store) GoneFor(age time.Duration) iter.Seq[*session.Session] {
	return r.shuffled(goneFolder, r.olderThan(goneFolder, age))
}

// ShuffledClosed yields what Closed returns, and reads each record only when its turn comes. The order
// is random, so that a caller who stops early comes to all of them in time.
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

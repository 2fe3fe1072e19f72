package records

import (
	"context"
	"os"
	"regexp"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
)

// Damaged returns the open sessions whose files hold no record, and whose hosts still run. Only the
// fields that are part of the key are set.
func (r *Store) Damaged() (all []session.Session) {
	entries, _ := os.ReadDir(r.path(openFolder, "")) // without the folder there are none
	for _, entry := range entries {
		key := entry.Name()
		if !r.isDamaged(key) {
			continue
		}
		parts := regexp.MustCompile(`^(\D+)-(\d+)`).FindStringSubmatch(key)
		if parts == nil {
			continue
		}
		// A crash of the machine can leave an empty file, and its process id is then used again.
		p, runs := process.Of(int(number(parts[2])))
		if runs && !p.Started.After(modTime(r.path(openFolder, key))) {
			all = append(all, session.Session{Key: key, Host: parts[1], Process: p.ID})
		}
	}
	return all
}

func (r *Store) isDamaged(key string) bool {
	path := r.path(openFolder, key)
	return parse(r.cachedText(path)) == nil && exists(path)
}

// Restore writes the record s again if its file is damaged, or is missing although isOpen is true
// (HEAL-4). It leaves a store alone that was removed as a whole.
func (r *Store) Restore(ctx context.Context, s *session.Session, isOpen func() bool) error {
	if !exists(r.path(openFolder, "")) {
		return nil
	}
	return r.WithLock(ctx, func(context.Context) error {
		if r.ByKey(s.Key) != nil || !r.isDamaged(s.Key) && !isOpen() {
			return nil
		}
		return r.Save(s)
	})
}

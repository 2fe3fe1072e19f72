package records

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// reservationTime is how long a notified session has to take its mail before other sessions may.
const reservationTime = 20 * time.Second

// MailKey returns the key that identifies a subscriber's unread mail by its first item.
func MailKey(subscriber string, item int64) string { return hash(fmt.Sprintln(subscriber, item)) }

// ReserveWake reserves the mail with the given key for the wake-up of s. ok is false if another
// session is being woken for that mail. A reservation is a link whose text is the session's key
// (SES-10).
func (r *Store) ReserveWake(ctx context.Context, s *session.Session, mail string) (release func(), ok bool) {
	path := r.path(reservationsFolder, mail)
	_ = r.WithLock(ctx, func(context.Context) error { // if it fails, two wake-ups are better than none
		for _, name := range r.olderThan(reservationsFolder, reservationTime) {
			_ = os.Remove(r.path(reservationsFolder, name)) // on failure, the next call removes it
		}
		return link(s.Key, path)
	})
	return func() { _ = remove(path) }, !r.IsReservedByOther(s, mail)
}

// IsReservedByOther reports whether another open session is being woken for the mail with the given
// key.
func (r *Store) IsReservedByOther(s *session.Session, mail string) bool {
	path := r.path(reservationsFolder, mail)
	if info, err := os.Lstat(path); err != nil || time.Since(info.ModTime()) > reservationTime {
		return false
	}
	owner := linkText(path)
	return owner != s.Key && r.ByKey(owner) != nil
}

// HasReservation reports whether a session is being woken for some mail.
func (r *Store) HasReservation(s *session.Session) bool {
	entries, _ := os.ReadDir(r.path(reservationsFolder, "")) // without the folder there are none
	return slices.ContainsFunc(entries, func(entry os.DirEntry) bool {
		path := r.path(reservationsFolder, entry.Name())
		return time.Since(modTime(path)) <= reservationTime && linkText(path) == s.Key
	})
}

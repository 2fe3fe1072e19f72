package records

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/tundish-go/tundish/internal/domain/session"
)

// claimTime is how long a session that was notified has to take its mail, before others may.
const claimTime = 20 * time.Second

// MailKey names the mail that begins with an item.
func MailKey(subscriber string, item int64) string { return hash(fmt.Sprintln(subscriber, item)) }

// Claim reports whether no other session is being woken for the same mail. A claim is a link
// whose text is the session's key (SES-10).
func (r *Store) Claim(ctx context.Context, s *session.Session, mail string) (release func(), ok bool) {
	path := r.path(claimsFolder, mail)
	_ = r.Change(ctx, func(context.Context) error { // if it fails, two wake-ups are better than none
		for _, name := range r.older(claimsFolder, claimTime) {
			_ = os.Remove(r.path(claimsFolder, name)) // or else next time
		}
		return link(s.Key, path)
	})
	return func() { _ = remove(path) }, !r.ClaimedByOther(s, mail)
}

// ClaimedByOther reports whether another open session is being woken for some mail.
func (r *Store) ClaimedByOther(s *session.Session, mail string) bool {
	path := r.path(claimsFolder, mail)
	if info, err := os.Lstat(path); err != nil || time.Since(info.ModTime()) > claimTime {
		return false
	}
	owner := linkText(path)
	return owner != s.Key && r.ByKey(owner) != nil
}

package session

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// claimTime is how long a session that was notified has to take its mail, before others may.
const claimTime = 20 * time.Second

// mailKey names the mail that begins with an item.
func mailKey(subscriber string, item int64) string { return hash(fmt.Sprintln(subscriber, item)) }

// claim reports whether no other session is being woken for the same mail. A claim is a link
// whose text is the session's process (SES-10).
func (r *Registry) claim(ctx context.Context, s *Record, mail string) (release func(), ok bool) {
	path := r.path(claimsFolder, mail)
	_ = r.change(ctx, func(context.Context) error { // if it fails, two wake-ups are better than none
		for _, name := range r.older(claimsFolder, claimTime) {
			_ = os.Remove(r.path(claimsFolder, name)) // or else next time
		}
		return os.Symlink(strconv.Itoa(s.process), path)
	})
	return func() { _ = os.Remove(path) }, !r.claimedByOther(s, mail)
}

func (r *Registry) claimedByOther(s *Record, mail string) bool {
	path := r.path(claimsFolder, mail)
	if info, err := os.Lstat(path); err != nil || time.Since(info.ModTime()) > claimTime {
		return false
	}
	text, _ := os.Readlink(path)
	owner, _ := strconv.Atoi(text)
	return owner != s.process && Runs(owner)
}

var errClaimed = errors.New("another session is being woken for this mail")

// respectClaims returns errClaimed if a plan would leave another session's wake-up empty.
func (r *Registry) respectClaims(s *Record, plan inbox.Plan) error {
	first := slices.IndexFunc(plan.Batches, func(b inbox.Batch) bool { return len(b.Items) > 0 })
	if first >= 0 && s.process != 0 && r.claimedByOther(s, mailKey(plan.Batches[first].Binding.Subscriber, plan.Batches[first].Items[0])) {
		return errClaimed
	}
	return nil
}

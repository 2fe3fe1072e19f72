package service

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
)

// Stuck is who is stuck on a person: status, the page, its title and all notifications show it
// (SEE-3).
type Stuck struct {
	Letters []app.Letter // a page of OpenMail
	Open    int          // the number of all open messages
	Stopped []Need       // dialogs, usage limits, errors, red branches, and trouble with GitHub
}

// Stuck finds who is stuck on a person. Unlike Status, it does not read the whole inbox.
func (s *Service) Stuck(ctx context.Context, o app.OpenMail) (stuck Stuck, err error) {
	alerts, err := s.WatchNeeds(ctx)
	if err != nil {
		return stuck, err
	}
	now := s.o.Now().Local()
	for _, held := range s.Sessions.Stopped(now) {
		stuck.Stopped = append(stuck.Stopped, explain(held, now))
	}
	notifiable, _ := Stopped(alerts)
	stuck.Stopped = append(stuck.Stopped, notifiable...)
	stuck.Letters, stuck.Open, err = s.OpenMail(ctx, o)
	return stuck, err
}

// Stopped separates the needs that stop an agent from the rest.
func Stopped(needs []Need) (stopped, rest []Need) {
	for _, n := range needs {
		if n.Key != "" {
			stopped = append(stopped, n)
		} else {
			rest = append(rest, n)
		}
	}
	return stopped, rest
}

// Count returns the number of all entries.
func (k Stuck) Count() int { return k.Open + len(k.Stopped) }

// Blocking returns how many of the letters block their senders. They come before Stopped, and the
// other letters after it.
func (k Stuck) Blocking() int {
	return slices.IndexFunc(append(slices.Clip(k.Letters), app.Letter{}), func(l app.Letter) bool { return !l.Blocks })
}

// Needs returns the entries, the most urgent first. Now is in the person's time zone.
func (k Stuck) Needs(now time.Time) (needs []Need) {
	for _, l := range k.Letters {
		needs = append(needs, letterNeed(l, now))
	}
	return slices.Insert(needs, k.Blocking(), k.Stopped...)
}

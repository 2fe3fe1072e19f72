package session

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
)

// week is how long lists show a closed session (SES-8).
const week = 7 * day

// End closes the session of a hook whose host is about to exit.
func (r *Registry) End(ctx context.Context, in *app.Inbox, h *Hook) error {
	s := r.byID(h.Host.Name, h.Input.Session)
	if s == nil || s.conversation != h.Input.Session || !r.continues(h, s) || h.Input.Switches() {
		return nil
	}
	return r.change(ctx, func(ctx context.Context) error { return r.close(ctx, in, s) })
}

// closeEnded closes the sessions whose hosts have ended, and returns the others.
func (r *Registry) closeEnded(ctx context.Context, in *app.Inbox) (open []*Record, err error) {
	for _, s := range r.records(openFolder) {
		if r.alive(s) {
			open = append(open, s)
		} else if err := r.close(ctx, in, s); err != nil {
			return nil, err
		}
	}
	return open, r.tidy(ctx, in, open)
}

func (r *Registry) close(ctx context.Context, in *app.Inbox, s *Record) error {
	if s.named() {
		if err := in.CloseSession(ctx, s.Name); err != nil {
			return err
		}
	} else if len(s.routes) > 0 { // its role stays open, without this branch
		if err := in.OpenSession(ctx, s.Name, nil, r.routesBeside(s)...); err != nil {
			return err
		}
	}
	_ = os.Remove(r.path(replayFolder, s.key)) // few sessions have one
	if s.headless {
		_ = os.Remove(r.idPath(s.host, s.conversation))
	} else {
		s.worked, s.working, s.branch = time.Now().UnixMicro(), false, checkedOut(s.folder)
		if err := replace(r.path(closedFolder, hash(s.Name)), s.text()); err != nil {
			return r.failed(err)
		}
	}
	return r.failed(os.RemoveAll(r.path(openFolder, s.key)))
}

// maxForgotten bounds the work of a hook that finds many old sessions.
const maxForgotten = 50

// tidy forgets the sessions that were closed a week ago. It looks for them once a day.
func (r *Registry) tidy(ctx context.Context, in *app.Inbox, open []*Record) error {
	done := r.path("", "tidied")
	if info, err := os.Stat(done); err == nil && time.Since(info.ModTime()) < day {
		return nil
	}
	for _, id := range r.older(idFolder, week) {
		if readRecord(r.path(idFolder, id)) == nil {
			_ = os.Remove(r.path(idFolder, id)) // or else tomorrow
		}
	}
	var names []string
	for _, file := range r.older(closedFolder, week) {
		path := r.path(closedFolder, file)
		s := readRecord(path)
		if s == nil || !s.named() || slices.ContainsFunc(open, func(other *Record) bool { return other.Name == s.Name }) {
			_ = os.Remove(path)
			continue
		}
		_ = os.Chtimes(path, time.Time{}, time.Now()) // if it has unread mail, look again in a week
		if names = append(names, s.Name); len(names) == maxForgotten {
			return r.forget(ctx, in, names)
		}
	}
	if err := replace(done, nil); err != nil || !slices.ContainsFunc(r.records(closedFolder), (*Record).named) {
		return r.failed(err)
	}
	return r.forget(ctx, in, names)
}

func (r *Registry) forget(ctx context.Context, in *app.Inbox, names []string) error {
	forgotten, err := in.ForgetSessions(ctx, names)
	for _, name := range forgotten {
		_ = os.Remove(r.path(closedFolder, hash(name))) // or else next week
	}
	return err
}

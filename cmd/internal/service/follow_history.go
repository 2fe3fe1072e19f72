package service

import (
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
)

const (
	// followInterval is how often FollowHistory checks for changes. It is also how old an event must be,
	// because what belongs to one event is stored in several steps.
	followInterval = time.Second
	// followOverlap is how far back FollowHistory looks for events that were stored late.
	followOverlap = 10 * time.Minute
)

// FollowHistory calls show with the page that q selects, and then with each group of new events, until
// ctx ends or show fails (LOG-1.8). q.Before must be zero.
func (s *Service) FollowHistory(ctx context.Context, q HistoryQuery, show func(History) error) error {
	q.Before = time.Now().Add(-followInterval).Truncate(time.Second)
	f := follower{service: s, query: q}
	if _, err := f.newEntries(ctx, q.Before); err != nil { // the first page stands for these
		return err
	}
	page, err := s.History(ctx, q)
	if err != nil {
		return err
	}
	if err := show(page); err != nil {
		return err
	}

	var lastVersion [2]any
	var changedAt time.Time
	for readUntil, tick := q.Before, time.Tick(followInterval); ; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick:
		}
		stored, err := s.Inbox.Version(ctx)
		if version := [2]any{stored, s.Sessions.HistoryVersion()}; err != nil || stored == nil || version != lastVersion {
			lastVersion, changedAt = version, time.Now()
		}
		if readUntil.After(changedAt) {
			continue
		}
		before := time.Now().Add(-followInterval).Truncate(time.Second)
		entries, err := f.newEntries(ctx, before)
		switch {
		case ctx.Err() != nil, s.isServerOutage(err):
			continue
		case err == nil && len(entries) > 0:
			err = show(History{Entries: entries})
		}
		if err != nil {
			return err
		}
		readUntil, f.query.Since = before, later(q.Since, before.Add(-followOverlap))
	}
}

// follower remembers which of the recent events have been shown.
type follower struct {
	service *Service
	query   HistoryQuery
	known   map[string]bool // by identityOf; nil before the first reading
}

// newEntries returns the recent entries before a time that the previous call has not seen.
func (f *follower) newEntries(ctx context.Context, before time.Time) (entries []history.Entry, err error) {
	if f.known == nil {
		f.query.Since = later(f.query.Since, before.Add(-followOverlap))
	}
	page, err := f.service.History(ctx, HistoryQuery{Agent: f.query.Agent, Since: f.query.Since, Before: before})
	if err != nil {
		return nil, err
	}
	known := map[string]bool{}
	for _, entry := range page.Entries {
		known[identityOf(entry)] = true
		if !f.known[identityOf(entry)] {
			entries = append(entries, entry)
		}
	}
	f.known = known
	return entries, nil
}

// identityOf returns a text that stays the same when later events add to an entry.
func identityOf(e history.Entry) string {
	switch {
	case e.Kind == history.Pushed:
		return fmt.Sprint(e.Kind, e.Repo, " ", e.Branch, " ", e.Commit)
	case len(e.Items) > 0 && (e.Kind == history.Message || e.Kind.IsAboutBranch()):
		return fmt.Sprint(e.Kind, e.Items[0])
	}
	return fmt.Sprint(e.Kind, e.Agent, " ", e.Reason, " ", e.Branch, e.At.UnixNano())
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

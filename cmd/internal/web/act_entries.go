package web

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

func (s *server) setAside(ctx context.Context, f form) (notice, error) {
	entry, err := s.moveEntry(ctx, f, true)
	if err != nil {
		return notice{}, err
	}
	return notice{Text: "Set aside until it changes: " + entry, undo: reversal{"relist", "entry", f.Values["entry"]}}, nil
}

func (s *server) listAgain(ctx context.Context, f form) (notice, error) {
	entry, err := s.moveEntry(ctx, f, false)
	if err != nil {
		return notice{}, err
	}
	return notice{Text: "Listed again: " + entry}, nil
}

// moveEntry sets a form's entry aside, or lists it again, and returns its text. The form names the commit and the
// reason, or the last words, that the person has seen, so it hides nothing newer.
func (s *server) moveEntry(ctx context.Context, f form, isAside bool) (text string, _ error) {
	errChanged := &domain.Error{Code: domain.Claimed, Text: "nothing was changed, because the entry has changed or ended meanwhile", Remedy: "look at it again"}
	state, err := s.snapshots.get(ctx, forever)
	if err != nil {
		return "", err
	}

	id, entries := f.Get("entry"), slices.Concat(state.NeedsUser, state.SetAside, state.Stops, state.StopsAside)
	i := slices.IndexFunc(entries, func(entry service.Finding) bool { return id != "" && entry.Work.EntryID == id })
	if i < 0 {
		return "", errChanged
	}

	err = s.SetAside(ctx, id, isAside)
	if domain.CodeOf(err) == domain.NotFound {
		return "", errChanged
	}
	return humanize.OneLine(entries[i].Text, service.MaxSummary), err
}

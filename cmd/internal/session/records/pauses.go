package records

import (
	"context"
	"encoding/json"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

// Pauses returns the stored pauses, of which some may have ended.
func (r *Store) Pauses() session.Pauses { return parsePauses(r.read(pausesFile)) }

// EditPauses replaces the stored pauses with the result of edit, under the store's lock.
func (r *Store) EditPauses(ctx context.Context, edit func(session.Pauses) session.Pauses) error {
	return r.edit(ctx, pausesFile, func(text string) string { return domain.JSON(edit(parsePauses(text))) })
}

func parsePauses(text string) (all session.Pauses) {
	_ = json.Unmarshal([]byte(text), &all) // without the file there are none
	return all
}

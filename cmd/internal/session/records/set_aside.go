package records

import (
	"context"
	"encoding/json"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

// SetAside returns the entries that the user has set aside. They are not in the database, which an
// agent's sandbox may write.
func (r *Store) SetAside() session.SetAside { return parseSetAside(r.read(setAsideFile)) }

// EditSetAside replaces those entries with the result of edit, under the store's lock.
func (r *Store) EditSetAside(ctx context.Context, edit func(session.SetAside) session.SetAside) error {
	return r.edit(ctx, setAsideFile, func(text string) string { return domain.JSON(edit(parseSetAside(text))) })
}

func parseSetAside(text string) (set session.SetAside) {
	_ = json.Unmarshal([]byte(text), &set) // without the file there are none
	return set
}

package db

import (
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/adapters/postgres/internal/nullable"
)

// allowNullElements inserts [nullable.Allow] into a batch that needs it. It goes before the last
// resultCount statements, so that their results stay the last ones.
func allowNullElements(batch *pgx.Batch, resultCount int) {
	first := slices.IndexFunc(batch.QueuedQueries, func(q *pgx.QueuedQuery) bool {
		return slices.ContainsFunc(q.Arguments, nullable.HasNullElement)
	})
	if first >= 0 {
		batch.QueuedQueries = slices.Insert(batch.QueuedQueries, min(first, batch.Len()-resultCount), &pgx.QueuedQuery{SQL: nullable.Allow})
	}
}

package main

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/internal/lib/address"
)

// pageCounter collects rows of a table with what a PostgreSQL server has done in each part of a soak.
// Unlike a rate, these counts show whether the work for one job grows.
type pageCounter struct {
	database        string
	visited         int64 // pages of the schema's tables and indexes, so far
	perJob, counter string
}

// sample ends a part in which so many jobs were done. It does nothing for a file.
func (c *pageCounter) sample(ctx context.Context, jobs int64) error {
	if !address.Is(c.database) {
		return nil
	}

	schema, server := address.Schema(c.database)
	conn, err := pgx.Connect(ctx, server)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }()

	var visited, counterPages int64
	err = conn.QueryRow(ctx, `
SELECT sum(heap_blks_hit + heap_blks_read + coalesce(idx_blks_hit + idx_blks_read, 0))::bigint,
  max(pg_relation_size(relid)) FILTER (WHERE relname = 'counter') / current_setting('block_size')::bigint
FROM pg_statio_user_tables WHERE schemaname = $1`, pgx.QueryExecModeExec, schema).Scan(&visited, &counterPages)

	if jobs > 0 {
		c.perJob += fmt.Sprintf(" %d |", (visited-c.visited)/jobs)
		c.counter += fmt.Sprintf(" %d |", counterPages)
	}
	c.visited = visited
	return err
}

// rows returns the two rows, each after a line break.
func (c *pageCounter) rows() string {
	if c.perJob == "" {
		return ""
	}
	return "\n| pages visited for each |" + c.perJob + "\n| pages in the table `counter` |" + c.counter
}

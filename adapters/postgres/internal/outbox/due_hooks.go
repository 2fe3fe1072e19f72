package outbox

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const hookIsDue = "NOT hook_done AND (hook_until_ms <= $1 OR hook_until_ms > $2)"

// selectDueHooks reads the oldest records whose hook is due, in all workspaces.
const selectDueHooks = "SELECT " + deliveredColumns + " FROM outbox_delivered WHERE " + hookIsDue + " ORDER BY delivered_ms, id LIMIT $3"

// selectDueHooksOf is selectDueHooks for a list of workspaces. It compares the workspace as a range, because only the
// index by workspace can then give the order. With an equals sign, the server may read all workspaces by their age.
const selectDueHooksOf = "SELECT " + deliveredColumns + ` FROM outbox_delivered WHERE id = ANY (ARRAY(
  SELECT id FROM unnest($4::text[]) AS wanted (name), LATERAL (
    SELECT id, delivered_ms FROM outbox_delivered WHERE workspace BETWEEN name AND name AND ` + hookIsDue + `
    ORDER BY workspace, delivered_ms, id LIMIT $3) AS oldest
  ORDER BY delivered_ms, id LIMIT $3))
ORDER BY delivered_ms, id`

// selectHookWorkspaces lists the workspaces that have an unfinished hook, and begin with one of a list of prefixes. It
// skips through the index from one workspace to the next, without reading their records.
const selectHookWorkspaces = `
WITH RECURSIVE waiting (prefix, name) AS (
  SELECT prefix, (SELECT workspace FROM outbox_delivered WHERE NOT hook_done AND workspace >= prefix ORDER BY workspace LIMIT 1)
  FROM unnest($1::text[]) AS wanted (prefix)
  UNION ALL
  SELECT prefix, (SELECT workspace FROM outbox_delivered WHERE NOT hook_done AND workspace > name ORDER BY workspace LIMIT 1)
  FROM waiting WHERE name ^@ prefix
)
SELECT DISTINCT name FROM waiting WHERE name ^@ prefix`

// DueHooks implements [storage.OutboxReader].
func (r reader) DueHooks(workspaces storage.WorkspaceFilter, now, beyond time.Time, limit int) (records []storage.DeliveredRecord, err error) {
	query, args := selectDueHooks, []any{toMS(now), toMS(beyond), limit}
	if workspaces.Wants != nil {
		names, err := r.hookWorkspaces(workspaces)
		if err != nil || len(names) == 0 {
			return nil, err
		}
		query, args = selectDueHooksOf, append(args, names)
	}

	rows, err := db.Collect(r.tx, deliveredDest, query, args...)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		records = append(records, row.record())
	}
	return records, nil
}

// hookWorkspaces returns the selected workspaces that have an unfinished hook.
func (r reader) hookWorkspaces(filter storage.WorkspaceFilter) ([]string, error) {
	prefixes := make([]string, len(filter.Prefixes))
	for i, prefix := range filter.Prefixes {
		prefixes[i] = db.Storable(prefix)
	}
	names, err := db.Collect(r.tx, func(name *string) []any { return []any{name} }, selectHookWorkspaces, prefixes)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(names, func(name string) bool { return !filter.Wants(name) }), nil
}

// FailedHooks implements [storage.OutboxReader].
func (r reader) FailedHooks(limit int) ([]outbox.FailedHook, error) {
	dest := func(hook *outbox.FailedHook) []any {
		return []any{&hook.EntryID, &hook.Workspace, millisColumn{&hook.DeliveredAt}, &hook.Error}
	}
	return db.Collect(r.tx, dest, `
SELECT id, workspace, delivered_ms, hook_error FROM outbox_delivered WHERE hook_error <> '' ORDER BY delivered_ms, id LIMIT $1`, limit)
}

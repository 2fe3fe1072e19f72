package outbox

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// These queries read the oldest records whose hook_until_ms lies in a range: those of all workspaces, and those of a
// JSON list of workspaces.
const (
	selectDueHooks = "SELECT " + deliveredColumns + ` FROM outbox_delivered WHERE id IN (
  SELECT id FROM outbox_delivered INDEXED BY outbox_delivered_due
  WHERE hook_done = 0 AND hook_until_ms > ? AND hook_until_ms <= ? ORDER BY delivered_ms, id LIMIT ? + 0)
ORDER BY delivered_ms, id`
	selectDueHooksOf = "SELECT " + deliveredColumns + ` FROM outbox_delivered WHERE id IN (
  SELECT id FROM outbox_delivered INDEXED BY outbox_delivered_workspace WHERE workspace IN (SELECT value FROM json_each(?))
    AND hook_done = 0 AND hook_until_ms > ? AND hook_until_ms <= ? ORDER BY delivered_ms, id LIMIT ? + 0)
ORDER BY delivered_ms, id`
)

// selectHookWorkspaces lists the workspaces that have an unfinished hook, and begin with one of a JSON list of
// prefixes. It skips through the index from one workspace to the next, without reading their records.
const selectHookWorkspaces = `
WITH RECURSIVE waiting (prefix, name) AS (
  SELECT value, (SELECT min(workspace) FROM outbox_delivered WHERE hook_done = 0 AND workspace >= value) FROM json_each(?)
  UNION ALL
  SELECT prefix, (SELECT min(workspace) FROM outbox_delivered WHERE hook_done = 0 AND workspace > name) FROM waiting
  WHERE substr(name, 1, length(prefix)) = prefix
)
SELECT name FROM waiting WHERE substr(name, 1, length(prefix)) = prefix`

// DueHooks implements [storage.OutboxReader].
func (r *reader) DueHooks(workspaces storage.WorkspaceFilter, now, beyond time.Time, limit int) (records []storage.DeliveredRecord, err error) {
	query, args := selectDueHooks, []any{}
	if workspaces.Wants != nil {
		names, err := r.hookWorkspaces(workspaces)
		if err != nil || len(names) == 0 {
			return nil, err
		}
		query, args = selectDueHooksOf, []any{domain.JSON(names)}
	}

	limit = max(limit, 0)
	for _, span := range [][2]int64{{math.MinInt64, toMS(now)}, {max(toMS(now), toMS(beyond)), math.MaxInt64}} {
		var rows []deliveredRow
		if err := r.tx.Select(&rows, query, append(args, span[0], span[1], limit)...); err != nil {
			return nil, err
		}
		for _, row := range rows {
			records = append(records, row.record())
		}
	}
	slices.SortFunc(records, func(a, b storage.DeliveredRecord) int {
		return cmp.Or(a.At.Compare(b.At), strings.Compare(a.Entry.ID, b.Entry.ID))
	})
	return records[:min(limit, len(records))], nil
}

// hookWorkspaces returns the selected workspaces that have an unfinished hook. A name may be repeated.
func (r *reader) hookWorkspaces(filter storage.WorkspaceFilter) (names []string, err error) {
	if err := r.tx.Select(&names, selectHookWorkspaces, domain.JSON(filter.Prefixes)); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(names, func(name string) bool { return !filter.Wants(name) }), nil
}

// FailedHooks implements [storage.OutboxReader].
func (r *reader) FailedHooks(limit int) (failed []outbox.FailedHook, err error) {
	const query = "SELECT id, workspace, delivered_ms, hook_error FROM outbox_delivered WHERE hook_error <> '' ORDER BY delivered_ms, id LIMIT ? + 0"
	var hook outbox.FailedHook
	var deliveredMS int64
	err = r.tx.Scan(query, []any{limit}, []any{&hook.EntryID, &hook.Workspace, &deliveredMS, &hook.Error}, func() (bool, error) {
		hook.DeliveredAt = fromMS(deliveredMS)
		failed = append(failed, hook)
		return true, nil
	})
	return failed, err
}

package outbox

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
)

// createWorkerIndexes creates the indexes that let a worker skip entries that await verification or
// have no route. The indexes are not part of any schema version. A database may lack them, and all queries also work
// without them (decision 20).
func createWorkerIndexes(t sqltx.Tx) error {
	if err := t.AddIndex("outbox_entry_sending", "outbox_entry", "(status, accepted_ms) WHERE send_token <> ''"); err != nil {
		return err
	}
	return t.AddIndex("outbox_entry_waiting", "outbox_entry", "(workspace, next_ms) WHERE waits = 1")
}

// selectDueWorkspaces lists the workspaces that have a due entry. It skips through the index from
// one workspace to the next, without reading their entries.
const selectDueWorkspaces = `
WITH RECURSIVE waiting (name) AS (
  SELECT min(workspace) FROM outbox_entry WHERE waits = 1
  UNION ALL
  SELECT (SELECT min(workspace) FROM outbox_entry WHERE waits = 1 AND workspace > name) FROM waiting WHERE name IS NOT NULL
)
SELECT name FROM waiting
WHERE EXISTS (SELECT 1 FROM outbox_entry WHERE waits = 1 AND workspace = name AND next_ms <= +?)
   OR EXISTS (SELECT 1 FROM outbox_entry WHERE waits = 1 AND workspace = name AND next_ms > +?)`

// restrictToWanted limits the further pages of streams to the wanted workspaces that have a due
// entry.
func (r *reader) restrictToWanted(streams []*dueStream, wanted func(string) bool, now, beyond time.Time) error {
	var names []string
	if err := r.tx.Select(&names, selectDueWorkspaces, toMS(now), toMS(beyond)); err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !wanted(name) })
	list, err := json.Marshal(names)
	if err != nil {
		return err
	}

	for _, q := range streams {
		q.query = strings.Replace(q.query, "WHERE ", "WHERE +workspace IN (SELECT value FROM json_each(?)) AND ", 1)
		q.workspaces = []any{string(list)}
		if len(names) == 0 {
			q.exhausted = true
		}
	}
	return nil
}

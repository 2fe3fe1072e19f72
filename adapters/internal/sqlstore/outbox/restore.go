package outbox

import (
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/domain/outbox"
)

// ParkWorkspaces is called after a restore. It parks each workspace that has entries still to be
// sent or verified, and returns the number of newly parked workspaces. It also marks the outcome of
// each pending entry as unknown, because the entry may have been sent since the backup was made.
func ParkWorkspaces(t sqltx.Tx, hold outbox.Hold) (workspaces int64, err error) {
	_, err = t.Exec("UPDATE outbox_entry SET unknown = 1, verify_attempts = 0 WHERE ? IN (status, parked_from) AND status IN (?, ?)",
		outbox.StatusPending, outbox.StatusPending, outbox.StatusParked)
	if err != nil {
		return 0, err
	}
	return t.Exec(`
INSERT INTO outbox_hold (workspace, since_ms, reason)
SELECT DISTINCT workspace, ?, ? FROM outbox_entry WHERE status NOT IN (?, ?)
ON CONFLICT (workspace) DO NOTHING`, toMS(hold.Since), hold.Reason, outbox.StatusParked, outbox.StatusError)
}

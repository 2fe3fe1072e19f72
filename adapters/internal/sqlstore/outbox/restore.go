package outbox

import (
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/domain/outbox"
)

// These statements put the pending entries in doubt, so that no recorded send counts as evidence for
// them (OUT-19.6).
const (
	isPending = `'` + outbox.StatusPending + `' IN (status, parked_from) AND status IN ('` + outbox.StatusPending + `', '` + outbox.StatusParked + `')`

	// A forgotten send must have begun after the lane's last recorded delivery.
	skipRecordedDeliveries = `
UPDATE outbox_entry AS e SET attempt_start_ms = delivered_ms
FROM (SELECT workspace, session, max(delivered_ms) AS delivered_ms FROM outbox_delivered GROUP BY 1, 2) AS lanes
WHERE e.workspace = lanes.workspace AND e.session = lanes.session AND ` + isPending + `
  AND NOT unknown AND delivered_ms > max(accepted_ms, attempt_start_ms)`
	markSameTexts = `
UPDATE outbox_entry AS e SET same_text_sent = 1 WHERE ` + isPending + ` AND EXISTS (
  SELECT 1 FROM outbox_entry AS sent WHERE sent.workspace = e.workspace AND sent.session = e.session AND sent.id <> e.id
    AND (sent.send_token <> '' OR sent.unknown AND sent.attempt_no > sent.failed_no) AND sent.text = e.text)`
	doubtPending = "UPDATE outbox_entry SET unknown = 1, verify_attempts = 0 WHERE " + isPending
)

// ParkWorkspaces is called after a restore. It parks each workspace that has entries still to be
// sent, verified or checked, and returns the number of newly parked workspaces. It also marks the outcome
// of each pending entry as unknown, because the entry may have been sent since the backup was made.
func ParkWorkspaces(t sqltx.Tx, hold outbox.Hold) (workspaces int64, err error) {
	for _, statement := range []string{skipRecordedDeliveries, markSameTexts, doubtPending} {
		if _, err := t.Exec(statement); err != nil {
			return 0, err
		}
	}
	return t.Exec(`
INSERT INTO outbox_hold (workspace, since_ms, reason)
SELECT DISTINCT workspace, ?, ? FROM outbox_entry WHERE status <> ? AND (status <> ? OR unknown)
ON CONFLICT (workspace) DO NOTHING`, toMS(hold.Since), hold.Reason, outbox.StatusParked, outbox.StatusError)
}

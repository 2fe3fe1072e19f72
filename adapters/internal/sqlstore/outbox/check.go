package outbox

import (
	"fmt"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
)

// Checks returns the consistency checks for the outbox's tables. Each returns one line per finding.
func Checks() []func(sqltx.Tx) ([]string, error) {
	return []func(sqltx.Tx) ([]string, error){findUnreadable, findOrphans}
}

// findUnreadable reports invalid entries and invalid delivered records (OUT-12). It also reports
// entries whose column waits contradicts their status. Workers find due entries by that column, so
// they would either read such an entry needlessly or never find it.
func findUnreadable(t sqltx.Tx) (findings []string, err error) {
	var rows []entryRow
	if err := t.Select(&rows, "SELECT "+headColumns+", model, waits <> 0 AS waits FROM outbox_entry ORDER BY seq"); err != nil {
		return nil, err
	}
	for _, row := range rows {
		e := row.entry()
		if err := e.Check(); err != nil {
			findings = append(findings, fmt.Sprintf("the outbox entry %q cannot be read: %v", e.ID, err))
		} else if e.Waits() != row.Waits {
			findings = append(findings, fmt.Sprintf("the outbox entry %q is %s and marked otherwise", e.ID, e.Status))
		}
	}

	err = t.Select(&rows, "SELECT "+headColumns+", model FROM outbox_delivered ORDER BY seq")
	for _, row := range rows {
		if err := row.entry().Check(); err != nil {
			findings = append(findings, fmt.Sprintf("the delivered record of outbox entry %q cannot be read: %v", row.ID, err))
		}
	}
	return findings, err
}

// findOrphans reports dedupe records that refer to a missing entry, and dedupe or delivered records
// that mark an entry as finished although it is still in the outbox.
func findOrphans(t sqltx.Tx) (findings []string, err error) {
	for _, check := range []struct{ query, format string }{
		{`SELECT client_message_id, entry_id AS id FROM outbox_dedupe AS d WHERE final = ''
  AND NOT EXISTS (SELECT 1 FROM outbox_entry AS e WHERE e.id = d.entry_id AND e.workspace = d.workspace AND e.session = d.session)
ORDER BY entry_id`, "the dedupe record %q refers to the missing outbox entry %q"},
		{`SELECT client_message_id, entry_id AS id FROM outbox_dedupe WHERE final <> ''
  AND entry_id IN (SELECT id FROM outbox_entry) ORDER BY entry_id`, "the dedupe record %q says that the outbox entry %q is gone"},
		{`SELECT client_message_id, id FROM outbox_entry WHERE id IN (SELECT id FROM outbox_delivered)
ORDER BY id`, "the client message %q, outbox entry %q, is delivered and there"},
	} {
		var rows []entryRow
		if err := t.Select(&rows, check.query); err != nil {
			return nil, err
		}

		for _, row := range rows {
			findings = append(findings, fmt.Sprintf(check.format, row.ClientMessageID, row.ID))
		}
	}
	return findings, nil
}

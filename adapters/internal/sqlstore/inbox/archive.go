package inbox

import "github.com/tundish-go/tundish/domain/inbox"

// All implements [storage.ArchiveReader].
func (r Reader) All(yield func(inbox.Item) (bool, error)) error {
	var item inbox.Item
	dest := []any{&item.ID, &item.Queue, &item.CreatedAt, &item.ExpiresAt, &item.Key, (*payloadColumn)(&item.Payload)}
	return r.tx.Scan(`
SELECT i.id, q.name, i.created_ms / 1000, `+r.expiresSQL()+`, i.key, i.payload
FROM item AS i CROSS JOIN queue AS q ON q.id = i.queue_id ORDER BY i.id`, nil, dest, func() (bool, error) { return yield(item) })
}

// ShownOn implements [storage.ArchiveReader].
func (r Reader) ShownOn(items []int64) (shown []inbox.Shown, err error) {
	err = r.tx.Select(&shown, `
SELECT s.name AS subscription, m.subscriber, m.item_id AS item
FROM shown AS m JOIN subscription AS s ON s.id = m.subscription_id
WHERE m.item_id IN (SELECT value FROM json_each(?)) ORDER BY m.item_id, s.name, m.subscriber`, jsonArray(items))
	return shown, err
}

// Dedupes implements [storage.ArchiveReader].
func (r Reader) Dedupes(queue string, yield func(inbox.Dedupe) error) error {
	var record inbox.Dedupe
	return r.tx.Scan("SELECT q.name, d.id, "+dedupeColumns+`
FROM queue AS q CROSS JOIN dedupe AS d ON d.queue_id = q.id
WHERE ? IN ('', q.name) ORDER BY q.name, d.id`,
		[]any{queue}, []any{&record.Queue, &record.ID, &record.Item, &record.Scheduled, &record.At},
		func() (bool, error) { return true, yield(record) })
}

// Last implements [storage.ArchiveReader].
func (r Reader) Last() (last inbox.Last, err error) {
	_, err = r.tx.Get(&last, `
SELECT COALESCE((SELECT seq FROM sqlite_sequence WHERE name = 'item'), 0) AS item,
  COALESCE((SELECT seq FROM sqlite_sequence WHERE name = 'scheduled'), 0) AS scheduled,
  COALESCE((SELECT value FROM counter WHERE name = 'pull'), 0) AS pull`)
	return last, err
}

// Reschedule implements [storage.ArchiveWriter].
func (w Writer) Reschedule(s inbox.Scheduled) error {
	_, err := w.schedule(s.Number, s)
	return err
}

// AdvanceSequences implements [storage.ArchiveWriter].
func (w Writer) AdvanceSequences(last inbox.Last) error {
	if err := w.advanceSequence("item", last.Item); err != nil {
		return err
	}
	if err := w.advanceSequence("scheduled", last.Scheduled); err != nil {
		return err
	}
	if last.Pull == 0 {
		return nil
	}
	_, err := w.tx.Exec(`
INSERT INTO counter (name, value) VALUES ('pull', ?) ON CONFLICT (name) DO UPDATE SET value = MAX(value, excluded.value)`, last.Pull)
	return err
}

// advanceSequence makes a table's future ids higher than last. It inserts the table's row into
// sqlite_sequence if necessary, because SQLite adds that row only on the table's first insert. The
// table need not exist yet.
func (w Writer) advanceSequence(table string, last int64) error {
	n, err := w.tx.Exec("UPDATE sqlite_sequence SET seq = MAX(seq, ?) WHERE name = ?", last, table)
	if err != nil || n > 0 || last == 0 {
		return err
	}
	_, err = w.tx.Exec("INSERT INTO sqlite_sequence (name, seq) VALUES (?, ?)", table, last)
	return err
}

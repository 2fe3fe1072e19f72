package inbox

import "github.com/tundish-go/tundish/domain/inbox"

// Queues implements [storage.QueueCounter].
func (r Reader) Queues() (counts []inbox.QueueCount, err error) {
	err = r.tx.Select(&counts, "SELECT name AS queue, kept AS count FROM queue WHERE kept > 0 ORDER BY name")
	return counts, err
}

// Count implements [storage.QueueCounter].
func (r Reader) Count(queue string) (kept int64, err error) {
	_, err = r.tx.Get(&kept, "SELECT kept FROM queue WHERE name = ?", queue)
	return kept, err
}

// Newest implements [storage.QueueCounter].
func (r Reader) Newest(queue string) (id int64, err error) {
	_, err = r.tx.Get(&id, "SELECT newest_id FROM queue WHERE name = ?", queue)
	return id, err
}

// addQueue creates the row of a queue, if it is missing.
func (w Writer) addQueue(name string) error {
	_, err := w.tx.Exec("INSERT INTO queue (name) VALUES (?) ON CONFLICT (name) DO NOTHING", name)
	return err
}

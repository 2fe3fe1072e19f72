package outbox

import (
	"bytes"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// laneWriter reads and changes one lane of a State.
type laneWriter struct {
	*State
	lane outbox.Lane
}

func (w laneWriter) Lease() (outbox.Lease, bool, error) {
	lease, ok := w.leases.Get(w.lane)
	return lease, ok, nil
}

func (w laneWriter) Heads() ([]outbox.Entry, error) {
	var heads []outbox.Entry
	for _, e := range w.entries.Rows[w.lane] {
		heads = append(heads, withoutContent(readableCopy(e)))
	}
	return heads, nil
}

func (w laneWriter) Entry(id string) (outbox.Entry, bool, error) {
	entries := w.entries.Rows[w.lane]
	i := indexOf(entries, id)
	if i < 0 {
		return outbox.Entry{}, false, nil
	}
	return readableCopy(entries[i]), true, nil
}

func (w laneWriter) Held() (int, error) { return len(w.entries.Rows[w.lane]), nil }

func (w laneWriter) Dedupe(clientMessageID string) (outbox.Dedupe, bool, error) {
	record, ok := w.dedupes.Get(dedupeKey{w.lane, clientMessageID})
	return record, ok, nil
}

func (w laneWriter) WorkspaceHold() (outbox.Hold, bool, error) {
	hold, ok := w.holds.Get(w.lane.Workspace)
	return hold, ok, nil
}

// Insert may append to an array that older States share. That is safe, because their slices are
// shorter and never read the new element.
func (w laneWriter) Insert(entry outbox.Entry) error {
	if err := w.checkEntry(entry); err != nil {
		return err
	}
	if indexOf(w.entries.Rows[w.lane], entry.ID) >= 0 {
		return misuse("entry %q exists already", entry.ID)
	}
	w.lastSeq++
	entry.Seq, entry.Version = w.lastSeq, 1
	w.entries.Put(w.lane, append(w.entries.Rows[w.lane], storedEntry(entry)))
	return nil
}

func (w laneWriter) Put(entry outbox.Entry) error {
	if err := w.checkEntry(entry); err != nil {
		return err
	}
	entries := w.entries.Rows[w.lane]
	i := indexOf(entries, entry.ID)
	if i < 0 {
		return misuse("put of unknown entry %q", entry.ID)
	}
	entry.Seq, entry.Version = entries[i].Seq, entries[i].Version+1
	entry.Text, entry.Model = entries[i].Text, entries[i].Model
	w.replace(w.lane, i, storedEntry(entry))
	return nil
}

func (w laneWriter) Remove(entryID, final string, at time.Time) error {
	entries := w.entries.Rows[w.lane]
	i := indexOf(entries, entryID)
	if i < 0 {
		return misuse("removal of unknown entry %q", entryID)
	}
	if kept := slices.Concat(entries[:i], entries[i+1:]); len(kept) > 0 {
		w.entries.Put(w.lane, kept)
	} else {
		w.entries.Remove(func(l outbox.Lane) bool { return l == w.lane })
	}
	for key, record := range w.dedupes.Rows {
		if key.Lane == w.lane && record.EntryID == entryID {
			record.Final, record.EndedAt = final, storedTime(at)
			w.dedupes.Put(key, record)
		}
	}
	return nil
}

func (w laneWriter) PutDedupe(record outbox.Dedupe) error {
	if record.Lane != w.lane || record.ClientMessageID == "" {
		return misuse("dedupe record %q of another lane", record.ClientMessageID)
	}
	record.AcceptedAt, record.EndedAt = storedTime(record.AcceptedAt), storedTime(record.EndedAt)
	w.dedupes.Put(dedupeKey{w.lane, record.ClientMessageID}, record)
	return nil
}

func (w laneWriter) PutDelivered(record storage.DeliveredRecord) error {
	if err := w.checkEntry(record.Entry); err != nil {
		return err
	}
	record.Entry, record.At, record.HookUntil = storedEntry(record.Entry), storedTime(record.At), storedTime(record.HookUntil)
	w.delivered.Put(record.Entry.ID, storedRecord(record))
	return nil
}

func (w laneWriter) PutLease(lease outbox.Lease) error {
	lease.Acquired, lease.Until = storedTime(lease.Acquired), storedTime(lease.Until)
	lease.Length = lease.Length.Truncate(time.Millisecond)
	w.leases.Put(w.lane, lease)
	return nil
}

func (w laneWriter) DropLease() error {
	w.leases.Remove(func(l outbox.Lane) bool { return l == w.lane })
	return nil
}

// checkEntry returns an error if the entry is invalid or belongs to another lane.
func (w laneWriter) checkEntry(e outbox.Entry) error {
	if e.Lane() != w.lane {
		return misuse("entry %q of another lane", e.ID)
	}
	if err := e.Check(); err != nil {
		return misuse("entry %q makes no sense: %v", e.ID, err)
	}
	return nil
}

// storedRecord returns a copy of record as the store keeps it. If the record's OnDelivered hook is
// done, the entry's text and model are left out.
func storedRecord(record storage.DeliveredRecord) storage.DeliveredRecord {
	if record.HookDone {
		record.Entry = withoutContent(record.Entry)
	}
	record.Entry.Model = bytes.Clone(record.Entry.Model)
	return record
}

package inbox

import (
	"fmt"
	"strconv"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// The messages of a release must fit into one page, because a writer sees new commits with each page (LIB-18.3). This
// does not compile otherwise.
const _ = uint(largePageRows - inbox.MaxRelease)

// Scheduled implements [storage.ScheduleReader]. It reads page by page, because payloads may
// be large.
func (r Reader) Scheduled(query storage.ScheduleQuery, yield func(inbox.Scheduled) (bool, error)) error {
	if query.DueBy != nil && r.facts.noneDue(*query.DueBy) {
		return nil
	}

	if query.LastLocklessSuffices {
		query.Limit = 1
	}

	var last *inbox.Scheduled
	for left := query.Limit; ; {
		size := largePageRows
		if left > 0 {
			size = min(size, left)
		}
		page, err := r.scheduledPage(query, last, size)
		if err != nil || len(page) == 0 {
			return err
		}
		for i := range page {
			if more, err := yield(page[i]); err != nil || !more {
				return err
			}
		}

		last = &page[len(page)-1]
		left -= len(page) // without a limit, this goes below 0
		if wasLastPage := query.HeadsOnly && len(page) < size; wasLastPage || left == 0 {
			return nil
		}
	}
}

// scheduledPage returns up to size messages after last, which is nil for the first page. It returns fewer if their
// payloads are large.
func (r Reader) scheduledPage(query storage.ScheduleQuery, last *inbox.Scheduled, size int) ([]inbox.Scheduled, error) {
	payload := "payload"
	if query.HeadsOnly {
		payload = "NULL::bytea AS payload"
	}

	// With the "+ 0", only the index that begins with the queue fits (PG-6.13).
	at := "at"
	if query.Queue != "" {
		at = "at + 0"
	}
	c := r.scheduleConditions(query, last, at)
	c.add(at + " IS NOT NULL") // the condition of that index
	if query.LastLocklessSuffices {
		c.add("number >= $%d", int64(storage.FirstLocklessNumber))
	}
	order := "%s, number"
	if query.Descending || query.LastLocklessSuffices {
		order = "%s DESC, number DESC"
	}
	rows := fmt.Sprintf("SELECT number, queue, key, %s, dedupe, at, made, delayed, expires FROM scheduled%s ORDER BY %s", payload, c, fmt.Sprintf(order, at)) +
		hiddenLimit(strconv.Itoa(size))

	if query.HeadsOnly {
		return db.Collect(r.tx, scheduledDest, rows, c.args...)
	}
	return db.Collect(r.tx, func(s *inbox.Scheduled) []any { return append(scheduledDest(s), nil) }, limitPageBytes(rows, fmt.Sprintf(order, "at")), c.args...)
}

func scheduledDest(s *inbox.Scheduled) []any {
	return []any{&s.Number, &s.Queue, &s.Key, &s.Payload, &s.Dedupe, &s.At, &s.MadeAt, &s.Delayed, &s.ExpiresAt}
}

// scheduleConditions selects the messages of a query that follow last. at spells the column with their time.
func (r Reader) scheduleConditions(query storage.ScheduleQuery, last *inbox.Scheduled, at string) *conditions {
	c := &conditions{}
	if query.Queue != "" {
		c.add("queue = $%d", query.Queue)
	}
	if query.Number != 0 {
		c.add("number = $%d", query.Number)
	}
	if due := query.DueBy; due != nil && r.facts.latestMade <= due.MadeAfter {
		c.add(at+" <= $%d", due.AtMost) // alone, this bounds the scan of an index
	} else if due != nil {
		c.add("("+at+" <= $%d OR delayed AND made > $%d)", due.AtMost, due.MadeAfter)
	}
	if query.After != 0 {
		c.add(at+" > $%d", query.After)
	}
	if last != nil && query.Descending {
		c.add("("+at+", number) < ($%d, $%d)", last.At, last.Number)
	} else if last != nil {
		c.add("("+at+", number) > ($%d, $%d)", last.At, last.Number)
	}
	return c
}

// ScheduledCounts implements [storage.ScheduleReader].
func (r Reader) ScheduledCounts() ([]inbox.QueueCount, error) {
	return r.queryCounts("SELECT queue, count(*) FROM scheduled GROUP BY queue ORDER BY queue")
}

// Schedule implements [storage.ScheduleWriter].
func (w Writer) Schedule(s inbox.Scheduled) (int64, error) {
	s.Number = w.facts.last.Scheduled + 1
	return s.Number, w.Reschedule(s)
}

// Reschedule implements [storage.ArchiveWriter].
func (w Writer) Reschedule(s inbox.Scheduled) error {
	w.facts.last.Scheduled = max(w.facts.last.Scheduled, s.Number)
	w.facts.countersChanged = true
	w.facts.earliestDue = min(w.facts.earliestDue, s.At)
	if s.Delayed {
		w.facts.latestMade = max(w.facts.latestMade, s.MadeAt)
	}
	return w.tx.Later(`
INSERT INTO scheduled (number, queue, at, made, delayed, expires, dedupe, key, payload)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
		s.Number, s.Queue, s.At, s.MadeAt, s.Delayed, s.ExpiresAt, s.Dedupe, s.Key, append([]byte{}, s.Payload...))
}

// Unschedule implements [storage.ScheduleWriter].
func (w Writer) Unschedule(numbers []int64) error {
	if len(numbers) == 0 {
		return nil
	}
	return w.tx.Later("DELETE FROM scheduled WHERE number = ANY($1)", numbers)
}

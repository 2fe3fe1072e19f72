package db

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/hinting"
	"github.com/tundish-go/tundish/ports/storage"
)

// maxHintsAtOnce limits the size of an errand's statement and of its answer.
const maxHintsAtOnce = 32

// news is what a hint says.
type news struct {
	topic string
	why   storage.Wakeup
}

// topics returns the topics whose waiters are interested.
func (n news) topics() []string {
	if n.topic == storage.OutboxTopic {
		return []string{n.topic}
	}
	return []string{n.topic, storage.AnyQueue}
}

// hint is news that has not been sent yet.
type hint struct {
	count int      // of items, messages or prompts
	woken []string // the group of each waiter of this process that has taken one of those
}

// hintPace says when some news may be sent again.
type hintPace struct {
	level  hinting.Level
	nextAt time.Time
}

// hints has the hints of a DB. DB.mu guards it.
type hints struct {
	unsent         map[news]hint
	paces          map[news]hintPace
	suspendedUntil time.Time // after a failure; hints are dropped until then
	queuedAt       time.Time // since when hints have been waiting to be sent
	yielding       int       // this many more hints let callers go first; see [hinting.YieldUntil]
	sent           int64     // the number of statements so far
}

// Hint wakes waiters, because count items, messages or prompts were added to a topic. Call it after their commit,
// except with [storage.Expected]. It returns at once, and other processes are told in the background (PG-11.4).
func (db *DB) Hint(topic string, why storage.Wakeup, count int) {
	db.mu.Lock()
	defer db.mu.Unlock()
	n := news{topic, why}
	woken := db.waiters.wake(why, func(w *storage.Waiter) bool { return slices.Contains(n.topics(), w.Topic) })
	if len(woken) > 0 { // their turns need a connection at once
		db.hints.yielding = max(db.hints.yielding, 1)
	}
	db.queueHint(n, hint{count, woken})
}

// HintAfterCommit calls [DB.Hint] with [storage.Added] if the transaction commits.
func (t *Tx) HintAfterCommit(topic string, count int) {
	if t.added == nil {
		t.added = map[string]int{}
	}
	t.added[topic] += count
}

// Hints returns the number of statements that have carried hints so far.
func (db *DB) Hints() int64 {
	db.mu.Lock()
	defer db.mu.Unlock()
	return db.hints.sent
}

// queueHint adds to the unsent hints. The caller holds db.mu.
func (db *DB) queueHint(n news, h hint) {
	if time.Now().Before(db.hints.suspendedUntil) {
		return
	}
	if len(db.hints.unsent) == 0 {
		db.hints.queuedAt = time.Now()
	}
	earlier, isQueued := db.hints.unsent[n]
	db.hints.unsent[n] = hint{earlier.count + h.count, append(earlier.woken, h.woken...)}
	if !isQueued || db.errands.awaitConnection {
		db.startErrand()
	}
}

// nextHint returns when the next hint is due. ok is false if there is none. The caller holds db.mu.
func (db *DB) nextHint() (at time.Time, ok bool) {
	h := &db.hints
	for n := range h.unsent {
		if due := h.paces[n].nextAt; !ok || due.Before(at) {
			at, ok = due, true
		}
	}
	if ok && h.yielding > 0 && len(db.idle) == 1 {
		only := db.idle[0]
		if end := hinting.YieldUntil(h.queuedAt, only.idleSince, only.socket.roundTripTime()); end.After(at) {
			at = end
		}
	}
	return at, ok
}

func (h *hints) suspend(pause time.Duration) {
	clear(h.unsent)
	h.suspendedUntil = time.Now().Add(pause)
}

// sendHints sends the hints that are due by the given time, in one statement.
func (db *DB) sendHints(conn *connection, dueBy time.Time) {
	sent, calls := db.takeHints(dueBy)
	if len(sent) == 0 {
		return
	}
	row, err := conn.runForErrand(readCommitted + "SELECT " + strings.Join(calls, ", "))

	db.mu.Lock()
	defer db.mu.Unlock()
	db.hints.yielding = max(0, db.hints.yielding-1)
	if hasDelayedCaller := db.errands.waitingCallers > 0; hasDelayedCaller {
		db.hints.yielding = hinting.YieldingHints
	}
	switch {
	case err != nil:
		db.hints.suspend(pauseAfter(err))
	case row[0] == nil: // the role lacks a right
		db.hints.suspend(pauseAfterRefusal)
	default:
		for i, n := range sent {
			db.hints.record(n, hinting.Result{WokeWaiter: row.Int(i) > 0, IsWriting: !db.writers.isUnused()})
		}
	}
}

// takeHints removes the hints that are due by the given time, and returns a call of tundish_wake for each.
func (db *DB) takeHints(dueBy time.Time) (taken []news, calls []string) {
	db.mu.Lock()
	defer db.mu.Unlock()
	schema := db.Quoted()
	for n, h := range db.hints.unsent {
		if db.hints.paces[n].nextAt.After(dueBy) || len(taken) == maxHintsAtOnce {
			continue
		}
		delete(db.hints.unsent, n)
		taken = append(taken, n)
		calls = append(calls, fmt.Sprintf("%s.tundish_wake(%s, %d, %s, '%c', %d, %s)",
			schema, Quote(schema+", pg_temp"), db.listenerID, textArray(n.topics()), n.why, h.count, textArray(h.woken)))
	}
	if len(taken) > 0 {
		db.hints.sent++
		db.hints.queuedAt = time.Now()
	}
	return taken, calls
}

// record sets the pace of some news after a hint. If there are very many, it forgets those whose pause is over.
func (h *hints) record(n news, result hinting.Result) {
	const maxPaces = 1000
	now, level := time.Now(), h.paces[n].level.After(result)
	if len(h.paces) >= maxPaces {
		maps.DeleteFunc(h.paces, func(_ news, pace hintPace) bool { return pace.nextAt.Before(now) })
	}
	h.paces[n] = hintPace{level, now.Add(level.Pause())}
}

func textArray(texts []string) string {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = Quote(text)
	}
	return "ARRAY[" + strings.Join(quoted, ", ") + "]::text[]"
}

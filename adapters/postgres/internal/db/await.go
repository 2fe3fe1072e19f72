package db

import (
	"context"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// renewalInterval is how often a registration is repeated. The server ignores one after 30 s (see tundish_await).
const renewalInterval = 10 * time.Second

// interest is what the waiters that share a row of the table tundish_waiter have in common.
type interest struct{ topic, group string }

func interestOf(w *storage.Waiter) interest { return interest{w.Topic, w.Group} }

// tag stands for the interest in a notification, which any role in the database could listen to.
func (i interest) tag() int64 {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(i.topic + "\x00" + i.group))
	return int64(hash.Sum32())
}

// waiters has the waiters of a DB. DB.mu guards it.
type waiters struct {
	waiting    map[*storage.Waiter]<-chan struct{} // the channel is closed when the waiter has left
	registered map[interest]time.Time              // when each row was last confirmed; a row can outlast its waiters
	notBefore  time.Time                           // the earliest time for the next registration
}

// Await implements [storage.Capabilities.Await].
func (db *DB) Await(ctx context.Context, w *storage.Waiter) {
	db.mu.Lock()
	defer db.mu.Unlock()
	db.waiters.dropDeparted()
	db.waiters.waiting[w] = ctx.Done()
	db.startErrand()
}

func (ws *waiters) dropDeparted() {
	maps.DeleteFunc(ws.waiting, func(_ *storage.Waiter, left <-chan struct{}) bool {
		select {
		case <-left:
			return true
		default:
			return false
		}
	})
}

// wake ends the wait of the waiters that match. It returns the groups of those that have room for an item.
func (ws *waiters) wake(why storage.Wakeup, matches func(*storage.Waiter) bool) (groups []string) {
	ws.dropDeparted()
	for w := range ws.waiting {
		if !matches(w) {
			continue
		}
		delete(ws.waiting, w)
		if w.Group != "" && !w.IsFull.Load() {
			groups = append(groups, w.Group)
		}
		w.Wake(why)
	}
	return groups
}

// notified handles a notification of tundish_wake, on whichever goroutine has read it. If no waiter can take the item,
// it passes the hint on to another process.
func (db *DB) notified(payload string) {
	if payload == "" {
		return
	}
	why := storage.Wakeup(payload[0])
	db.mu.Lock()
	defer db.mu.Unlock()
	for i := range db.waiters.registered {
		if strconv.FormatInt(i.tag(), 10) != payload[1:] {
			continue
		}
		delete(db.waiters.registered, i)
		takers := db.waiters.wake(why, func(w *storage.Waiter) bool { return interestOf(w) == i })
		if i.group != "" && len(takers) == 0 {
			db.queueHint(news{i.topic, why}, hint{count: 1})
		}
	}
}

// nextRegistration returns when a waiter must next be registered. ok is false if none must. The caller holds db.mu.
func (db *DB) nextRegistration() (at time.Time, ok bool) {
	if db.behindPooler.Load() {
		return at, false
	}
	db.waiters.dropDeparted()
	for w := range db.waiters.waiting {
		if due := db.waiters.registered[interestOf(w)].Add(renewalInterval); !ok || due.Before(at) {
			at, ok = due, true
		}
	}
	if at.Before(db.waiters.notBefore) {
		at = db.waiters.notBefore
	}
	return at, ok
}

// register makes sure that a connection listens, and that the server has a row for each waiter.
func (db *DB) register(conn *connection) {
	schemaWasSeen := db.version.Load() != 0
	if !schemaWasSeen || conn.readOnly() || !db.isDirect(conn) {
		db.pauseRegistrations(pauseAfterFailure, nil)
		return
	}
	listen, due := db.beginRegistration(conn)
	if len(due) == 0 {
		return
	}

	schema, calls := db.Quoted(), make([]string, len(due))
	for n, i := range due {
		calls[n] = fmt.Sprintf("%s.tundish_await(%s, %d, %s, %s, %d)", schema, Quote(schema+", pg_temp"), db.listenerID, Quote(i.topic), Quote(i.group), i.tag())
	}
	row, err := conn.runForErrand(listen + readCommitted + "SELECT " + strings.Join(calls, ", "))
	switch {
	case err != nil:
		db.pauseRegistrations(pauseAfter(err), due)
		db.stopListening(conn) // it may not have begun
	case row[0] == nil: // the role lacks a right
		db.pauseRegistrations(pauseAfterRefusal, due)
	default:
		db.reportNewRows(due, row)
	}
}

// beginRegistration returns the statements that make conn the listener, if there is none, and the interests whose
// registration is due. It records those already, because their notifications may precede the server's answer.
func (db *DB) beginRegistration(conn *connection) (listen string, due []interest) {
	db.mu.Lock()
	defer db.mu.Unlock()
	ws, now := &db.waiters, time.Now()
	maps.DeleteFunc(ws.registered, func(_ interest, at time.Time) bool { return now.Sub(at) >= renewalInterval })
	for w := range ws.waiting {
		if i := interestOf(w); ws.registered[i].IsZero() && len(due) < maxHintsAtOnce {
			ws.registered[i], due = now, append(due, i)
		}
	}
	if len(due) > 0 && db.listener == nil {
		listen = db.startListening(conn)
	}
	return listen, due
}

// reportNewRows tells the waiters whose rows are new. isNew has a column for each interest.
func (db *DB) reportNewRows(interests []interest, isNew Row) {
	db.mu.Lock()
	defer db.mu.Unlock()
	for w := range db.waiters.waiting {
		if n := slices.Index(interests, interestOf(w)); n >= 0 && isNew.isTrue(n) {
			w.Wake(storage.Registered)
		}
	}
	for _, conn := range db.idle {
		db.lend(conn)
	}
}

func (db *DB) pauseRegistrations(pause time.Duration, failed []interest) {
	db.mu.Lock()
	defer db.mu.Unlock()
	db.waiters.notBefore = time.Now().Add(pause)
	for _, i := range failed {
		delete(db.waiters.registered, i)
	}
}

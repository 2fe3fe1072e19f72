package db

import (
	"fmt"
	"math/rand/v2"
)

// A commit that waits for an absent synchronous standby keeps its session, even after the client has hung up. A wait
// for a lock times out instead. So each commit holds one of a few locks, which limits those sessions (PG-3.6). Writers
// of the inbox have InboxLock. The resolver's lock and the commit slots are taken right before the COMMIT, so they cannot
// deadlock.
const (
	resolverLock = "resolver" // for the transactions of resolveCommit
	enqueueLocks = "enqueue " // followed by a number below oneshot.EnqueueSlots; tundish_enqueue takes one before all other locks
	commitSlots  = 16         // the number of locks for all other commits, such as those of the outbox
)

// takeCommitSlotSQL returns a statement that takes the first free one of those locks, or else waits for any one.
func (db *DB) takeCommitSlotSQL() string {
	return fmt.Sprintf(`SELECT pg_advisory_xact_lock(%[1]s, hashtext(%[2]s || COALESCE(
  (SELECT slot FROM generate_series(1, %[3]d) AS slot WHERE pg_try_advisory_xact_lock(%[1]s, hashtext(%[2]s || slot)) LIMIT 1), %[4]d)))`,
		lockClass, db.lockName("commit "), commitSlots, 1+rand.IntN(commitSlots))
}

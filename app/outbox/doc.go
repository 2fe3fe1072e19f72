// Package outbox sends prompts to the sessions of agents. [Service.Accept] returns once
// a prompt is on disk, and a worker delivers it: at once, later, or after a restart. If
// the outcome of a send is unknown, it is verified before the prompt is sent again.
//
// # A service
//
// Create one [Service] with [New], or with Inbox.Outbox of package tundish. Call Accept
// in your handlers, and call [Service.Run] in one goroutine with a [Deliverer], which
// sends one entry to its session. The example "Service" is a whole program.
//
// To shut down, stop your handlers, cancel the context of Run, wait until Run has
// returned, and then close the store. After that, Accept returns [ErrClosed].
//
// Other processes can use the same database, and several can deliver. The prompts of one
// session form a lane, and only one worker at a time works on a lane.
//
// # What a Deliverer returns
//
// Nil means delivered. You can return the error of an http.Client as it is. After a
// timeout, a broken connection or a cancelled context, the outcome is unknown, and the
// worker calls the [Verifier]. Without a Verifier, the entry goes to [StatusError] and
// waits for a person. If you know more about an error, mark it with one of these:
//
//   - [Ambiguous]: the prompt may have arrived
//   - [Transient]: nothing was sent, because the receiver is not available
//   - [RetryAfter]: the same, and the receiver asks for a pause
//   - [Park]: give the prompt up at once, because no further attempt can succeed
//
// RetryAfter and Park of package tundish work here too. Those two, and the Park of this package,
// do not say whether the prompt has arrived. So after a timeout or a broken connection, the
// outcome stays unknown.
//
// An unmarked error means that the prompt did not arrive. It is then sent again, by
// default up to five times in all.
//
// # Hooks
//
// Options.OnChange is for a user interface. It is called with each state of an entry.
// Options.OnDelivered is for things that must not be missed, such as metering. It runs
// at least once for each entry, even after a crash. A worker without it, such as tundish
// outbox run, leaves the call for a worker that has it and has run within the last week.
// [Service.Status] counts the calls that have failed. The other hooks run only in the process
// that delivers. Any process can call [Service.List], or [Service.Lookup] to learn what has
// become of one prompt.
//
// # Stores
//
// Use the SQLite driver that your program already has. Both register the name
// "sqlite3", so a program with both panics at its start with "Register called twice":
//
//   - adapters/sqlite_cgo with github.com/mattn/go-sqlite3
//   - adapters/sqlite_wasm with github.com/ncruces/go-sqlite3, or to build without C
//
// Tests can use adapters/memory: memory.New().Open() needs no file.
//
// # Reading the source
//
// Start at run.go. A worker (worker.go) scans the store for lanes with work (scan.go)
// and gives each a slot in its pool (pool.go). For each lane, it takes the lease
// (take.go), sends or verifies one entry (job.go), and stores the outcome (record.go).
// It finds the given-up entries that are due for another check in check.go.
// The decisions are made in package domain/outbox.
package outbox

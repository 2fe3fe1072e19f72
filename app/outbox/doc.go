// Package outbox sends prompts to agent sessions. [Service.Accept] returns once a prompt is on disk, and a worker
// delivers it immediately, later, or after a restart. If the outcome of a send is unknown, it is verified before the
// prompt is sent again.
//
// # Running a service
//
// Create one [Service] with [New], or with Inbox.Outbox in package tundish. Call Accept in your handlers, and call
// [Service.Run] in one goroutine with a [Deliverer], which sends one entry to its session. See the Service example for
// a complete program.
//
// To shut down, stop your handlers, cancel the context passed to Run, wait for Run to return, and then close the store.
// After that, Accept returns [ErrClosed].
//
// Other processes can use the same database, and several of them can deliver prompts at the same time. The prompts of
// one session form a lane, and only one worker at a time works on a lane.
//
// # What a Deliverer returns
//
// A nil error means that the prompt was delivered. You can return an error from an http.Client unchanged. After a
// timeout, a broken connection or a canceled context, the outcome is unknown, and the worker calls the [Verifier].
// Without a Verifier, the entry moves to [StatusError], where it stays until a person resolves it. If you know more
// about an error, mark it with one of these:
//
//   - [Ambiguous]: the prompt may have arrived
//   - [Transient]: nothing was sent, because the receiver is not available
//   - [RetryAfter]: nothing was sent, and the receiver asked for a delay before the next attempt
//   - [Park]: give up on the prompt immediately, because retrying cannot help
//
// You can also use RetryAfter and Park from package tundish. Like this package's Park, they do not indicate whether the
// prompt arrived, so after a timeout or a broken connection the outcome remains unknown.
//
// An unmarked error means that the prompt did not arrive. The prompt is then retried, by default up to a total of five
// attempts.
//
// # Hooks
//
// Options.OnChange is intended for user interfaces and is called each time a worker changes an entry's state.
// Options.OnDelivered is for work that must not be missed, such as metering. It runs at least once for each entry, even
// after a crash. If a worker that has this hook has run within the last week, workers that lack it (such as tundish
// outbox run) leave those calls for that worker to make. [Service.Status] counts failed calls. The other hooks run only
// in the process that delivers the entry. Any process can call [Service.List], or [Service.Lookup] to check the state
// of one prompt.
//
// # Stores
//
// Use the SQLite driver that your program already uses. Both of the supported drivers register the name "sqlite3", so a
// program that links both panics at startup with "Register called twice":
//
//   - adapters/sqlite_cgo with github.com/mattn/go-sqlite3
//   - adapters/sqlite_wasm with github.com/ncruces/go-sqlite3, or to build without C
//
// Tests can use memory.New().Open() from adapters/memory, which needs no file.
//
// # Reading the source
//
// Start at run.go. A worker (worker.go) scans the store for lanes with work (scan.go) and gives each a slot in its pool
// (pool.go). For each lane, it takes the lease (take.go), sends or verifies one entry (job.go), and stores the outcome
// (record.go). The code in check.go finds entries in error that are due for another check. The decisions are made in
// package domain/outbox.
package outbox

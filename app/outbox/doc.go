// Package outbox sends prompts to the sessions of agents. [Service.Accept] returns
// after a prompt is on disk, and a worker delivers it: at once, later, or after a
// restart. If nobody knows whether a prompt arrived, it is verified before it is sent
// again.
//
// # A service
//
// Create one [Service] with [New], or with Inbox.Outbox of the package tundish.
// Call Accept in your handlers, and call [Service.Run]
// in one goroutine with a [Deliverer], which sends one entry to its session. The
// example "Service" is a whole program.
//
// To shut down, stop your handlers, cancel the context of Run, wait until Run has
// returned, and then close the store. After that, Accept returns [ErrClosed].
//
// Other processes can use the same database, and several can deliver. Only one worker
// at a time works on a session.
//
// # What a Deliverer returns
//
// Nil means delivered. You can return the error of an http.Client as it is. After a
// timeout, a broken connection or a cancelled context, nobody knows whether the prompt
// arrived, and the [Verifier] is asked. Without a Verifier, the entry goes to
// [StatusError] and waits for a person. Mark other errors if you know more:
//
//   - [Ambiguous]: it may have arrived
//   - [Transient]: nothing was sent, because the receiver is not available
//   - [RetryAfter]: the same, and the receiver asks for a pause
//   - [Pointless]: refused for good
//
// An error without a mark means that the prompt did not arrive. It is sent again, five
// times in all.
//
// # Hooks
//
// Options.OnChange is for a user interface. It is called with each state of an entry.
// Options.OnDelivered is for things that must not be missed, such as metering. It runs
// at least once for each entry, also after a crash. Hooks run only in the process that
// delivers. They do not hear of deliveries by other workers, such as tundish outbox
// run. A process that only accepts can call [Service.List].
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
package outbox

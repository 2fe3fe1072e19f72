// Package deliverexec delivers each entry by running a program. It can also run programs as verifiers and ledgers
// (OUT-15). To read the source, start with deliverer.go.
//
// This package is not covered by the guides and may change in any release.
//
// A deliverer's program receives the entry as one line of compact JSON on standard input, which is then closed. It also
// receives the worker's environment and these variables:
//
//	TUNDISH_WORKSPACE    the workspace
//	TUNDISH_SESSION      the session
//	TUNDISH_ENTRY        the id of the entry
//	TUNDISH_ATTEMPT      the number of the send
//	TUNDISH_USER         the user, if the entry has one
//	TUNDISH_DEADLINE_MS  the time allowed for the send, in milliseconds from the program's start
//
// Its exit code determines the outcome:
//
//	0      delivered
//	75     not sent, because the receiver is currently unavailable
//	76     unknown
//	79     not sent, because an earlier attempt is still pending at the receiver
//	other  not delivered
//
// Its standard output is ignored, and the tail of its standard error is included in the error message. The program must
// not act before it has read the whole line, because the worker may die or lose the lane before writing it.
//
// The program runs as the leader of its own process group. On timeout, the group receives SIGTERM, followed by SIGKILL
// two seconds later. If the worker dies, Linux kills the program.
//
// A verifier's program receives the same input, and prints delivered, absent or inconclusive. A ledger's program
// receives the first four variables, and prints the state of that attempt, or nothing. Both must exit with code 0.
//
// Each program runs in the directory that was current when its constructor was called. It runs without a shell, so the
// constructors reject shell syntax, such as a pipe or a variable.
package deliverexec

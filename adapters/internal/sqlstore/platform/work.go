package platform

// Work is what a command does to the whole database, which can take minutes. Its number is
// the byte of the log file that is locked meanwhile. It is far behind the end of any log,
// and SQLite locks no byte of that file.
type Work int64

// The kinds of work.
const (
	Maintenance Work = 1<<40 + iota // others cannot write meanwhile
	LongRead                        // maintenance cannot empty the log meanwhile
)

// pendingByte is the byte that SQLite locks to keep others from opening a database.
const pendingByte = 0x40000000

//go:build unix

package interop_test

import (
	"io"
	"os"
	"syscall"
)

// Where SQLite locks in WAL mode, on every system with POSIX locks. In the -shm file:
// the writer's byte, that of the second of five readers (the first one needs only the
// database), and the one that shows that the file is in use. In the database, far behind
// its end: many bytes, so that nobody closes it as the last one.
const (
	writerByte  = 120
	readerByte  = 124
	inUseByte   = 128
	sharedFirst = 1<<30 + 2
	sharedSize  = 510
)

// connection is this process in the place of another SQLite program that uses the
// database.
type connection struct {
	*site
	db, shm *os.File
}

// connect opens the database as such a program would.
func (s *site) connect() *connection {
	s.t.Helper()
	c := &connection{site: s}
	for path, file := range map[string]**os.File{s.db: &c.db, s.db + "-shm": &c.shm} {
		var err error
		if *file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600); err != nil {
			s.t.Fatal(err)
		}
	}
	c.lock(c.db, syscall.F_RDLCK, sharedFirst, sharedSize)
	first := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart, Start: inUseByte, Len: 1}
	if syscall.FcntlFlock(c.shm.Fd(), syscall.F_SETLK, &first) == nil { // what the last one left is worth nothing
		if err := c.shm.Truncate(0); err != nil {
			s.t.Fatal(err)
		}
	}
	c.lock(c.shm, syscall.F_RDLCK, inUseByte, 1)
	s.ok(binaries[0], "status") // fills it
	return c
}

func (c *connection) lock(file *os.File, kind int16, first, size int64) {
	c.t.Helper()
	lock := syscall.Flock_t{Type: kind, Whence: io.SeekStart, Start: first, Len: size}
	if err := syscall.FcntlFlock(file.Fd(), syscall.F_SETLKW, &lock); err != nil {
		c.t.Fatal(err)
	}
}

// close drops all locks.
func (c *connection) close() {
	for _, file := range []*os.File{c.db, c.shm} {
		if err := file.Close(); err != nil {
			c.t.Error(err)
		}
	}
}

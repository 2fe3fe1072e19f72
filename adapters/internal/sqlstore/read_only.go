package sqlstore

import (
	"context"
	"database/sql/driver"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// checkWritable returns an error if a change could be lost where the database is (STO-5). checkPlace
// must have run before.
func (s *Store) checkWritable() error {
	if refusal := s.readOnly.Load(); refusal != nil {
		fresh := *refusal // callers may reword it
		return &fresh
	}
	return nil
}

// newLocklessError is for a folder that this container shares with its host, but without sharing file locks.
// If both sides wrote, they would overwrite each other's commits (STO-5.17).
func (s *Store) newLocklessError(kind string) *domain.Error {
	return &domain.Error{
		Code: domain.Unsupported,
		Text: fmt.Sprintf("%s is on a file system that shares no locks with the host (%s), so writing could lose mail", win.Quote(s.path), kind),
		Remedy: "if the host never opens this database, set container_only: true in the configuration, or Options.ContainerOnly in Go; " +
			"otherwise use a named volume or PostgreSQL",
	}
}

// newMountedError is for a database that is a mount point. SQLite keeps the latest commits in a log beside it, and
// so outside the mount. Mounting the log too is no help, because a program on the host deletes it (STO-5.21).
// Mounting the folder takes a new container, so a log in this one must be saved first (STO-5.22).
func (s *Store) newMountedError() *domain.Error {
	refusal := &domain.Error{
		Code:   domain.Unsupported,
		Text:   fmt.Sprintf("%s is mounted without its folder, so changes could be lost with this container", win.Quote(s.path)),
		Remedy: "mount a folder that holds the file instead",
	}
	if s.logSize() > 0 {
		quote := func(path string) string { return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'" } // only Linux reports mounts
		refusal.Remedy = fmt.Sprintf("its latest changes are in this container's log, so inside it, while it gets no new work, run tundish --db %s backup %s; copy that backup out to a new folder as %s, and then mount the folder instead of the file",
			quote(s.path), quote(s.path+".backup"), win.Quote(filepath.Base(s.path)))
	}
	return refusal
}

// readOnlyConnector opens connections that change no file. It is for a database whose other users
// may not share this process's locks or log. A normal connection would not detect their connections.
// It would reset the index of the write-ahead log that they are using, and delete that log on closing.
type readOnlyConnector struct {
	driver.Connector
	s *Store
}

// Connect implements [driver.Connector].
func (r readOnlyConnector) Connect(ctx context.Context) (driver.Conn, error) {
	mode := "ro&immutable=1"
	if r.s.logSize() > 0 {
		mode = "ro&readonly_shm=1"
		CreateSideFiles(r.s.path, "-shm") // SQLite cannot read a log without this file
	}
	connector, err := r.s.driver.WithMode(r.s.path, mode)
	if err != nil {
		return nil, err
	}
	return connector.Connect(ctx)
}

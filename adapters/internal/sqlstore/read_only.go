package sqlstore

import (
	"context"
	"database/sql/driver"
	"fmt"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// checkWritable returns an error if the database is in a folder that this container shares with its
// host, but without sharing file locks. If both sides wrote, they would overwrite each other's
// commits (STO-5). checkFileSystem must have run before.
func (s *Store) checkWritable() error {
	kind := s.locklessFS.Load()
	if kind == nil {
		return nil
	}
	return &domain.Error{
		Code:   domain.Unsupported,
		Text:   fmt.Sprintf("%s is on a file system of Docker Desktop (%s), which shares no locks with the host, so writing could lose mail", win.Quote(s.path), *kind),
		Remedy: "use a named volume or PostgreSQL, or set container_only: true in the configuration if the host never opens this database",
	}
}

// readOnlyConnector opens connections that change no file. It is for a folder that a container
// shares with its host, but without sharing file locks. A normal connection would not detect the
// host's connections there. It would reset the index of the write-ahead log that the host is using,
// and delete that log on closing.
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

package sqlstore

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// warnedOfMount has the paths of the mounted databases that this process has warned of. The stores of one
// process share nothing else, and a service may open one for each request.
var warnedOfMount sync.Map //nolint:gochecknoglobals // the warning is given once for each process

// warnOfSetup implements [private.Store.WarnOfSetup].
func (s *Store) warnOfSetup(_ context.Context, warn func(line string)) {
	if !s.isMountedAlone() {
		return
	}
	if _, hasWarned := warnedOfMount.LoadOrStore(s.path, true); !hasWarned {
		Options{Warn: warn}.warn(s.mountWarning())
	}
}

// isMountedAlone reports whether the database is a mount point, while its log or the log's index is not. Some
// containers mount all three files, which loses nothing.
func (s *Store) isMountedAlone() bool {
	if !atomicfile.Mounted(s.path) {
		return false
	}
	return !atomicfile.Mounted(s.path+"-wal") || !atomicfile.Mounted(s.path+"-shm")
}

// mountWarning is for a database that is a mount point. SQLite keeps the latest commits in a log beside it,
// and so outside the mount (STO-5.21). Mounting the folder takes a new container, so the backup must come first.
//
// The Python client recognizes the words "is mounted on its own".
func (s *Store) mountWarning() warning {
	quote := func(path string) string { return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'" } // only Linux reports mounts
	return warning{
		Shared: true,
		Text:   fmt.Sprintf("%s is mounted on its own, so its latest changes stay in this container, and are lost if that is replaced", win.Quote(s.path)),
		Remedy: fmt.Sprintf("inside the running container, while it gets no new work, run tundish --db %s backup %s; copy that backup out to a new folder as %s, and then mount the folder instead of the file",
			quote(s.path), quote(s.path+".backup"), win.Quote(filepath.Base(s.path))),
	}
}

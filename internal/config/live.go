package config

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Live follows a configuration file, for the settings that a running process must keep up with. It
// is safe for concurrent use.
type Live struct {
	path func() string
	home func() (string, error)

	mu         sync.Mutex
	settings   Config
	loadedFile fs.FileInfo // nil before the first look
}

// Follow returns the Live for settings that Load has returned for path and home. It reads nothing.
func Follow(settings Config, path string, home func() (string, error)) *Live {
	return &Live{settings: settings, home: home, path: sync.OnceValue(func() string {
		file, err := UnderHome(cmp.Or(path, defaultFile), home)
		if err != nil {
			return defaultFile
		}
		return file
	})}
}

// Owner names the configuration among all that use a database, by its host and its path (RET-5).
func (l *Live) Owner() string {
	host, _ := os.Hostname() // the path alone is still a name
	absolute, _ := filepath.Abs(l.path())
	return host + ":" + cmp.Or(absolute, l.path())
}

// Retention returns the current limits of a queue. With those from its start, a process would end
// a limit that was added since, and delete what it keeps (RET-5).
func (l *Live) Retention(queue string) inbox.Retention {
	settings := l.current()
	return settings.Retention(queue)
}

// Configured reports whether the file lists a queue now.
func (l *Live) Configured(queue string) bool {
	_, listed := l.current().Queues[queue]
	return listed
}

// Password returns the current password of the database (SRV-3).
func (l *Live) Password() string { return l.current().Password }

// current reads the file again if it has changed. The last settings stay while it is missing or
// broken, or names another database. A pipe can be read only once.
func (l *Live) current() Config {
	l.mu.Lock()
	defer l.mu.Unlock()
	info, err := os.Stat(l.path())
	if err != nil || !info.Mode().IsRegular() || sameFileVersion(l.loadedFile, info) {
		return l.settings
	}
	if reloaded, err := Load(l.path(), l.home); err == nil && reloaded.Database == l.settings.Database {
		l.settings, l.loadedFile = reloaded, info
	}
	return l.settings
}

func sameFileVersion(before, now fs.FileInfo) bool {
	return os.SameFile(before, now) && before.ModTime().Equal(now.ModTime()) && before.Size() == now.Size()
}

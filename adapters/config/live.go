package config

import (
	"cmp"
	"io/fs"
	"os"
	"sync"

	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Live provides the settings that a running process must keep up to date, by reloading the
// configuration file when it changes. It is safe for concurrent use.
type Live struct {
	path func() string
	home func() (string, error)

	mu         sync.Mutex // guards the fields below
	settings   Config
	loadedFile fs.FileInfo // the file as it was at the last reload; nil before the first
}

// Follow returns a Live whose initial settings are those that Load returned for path and home. Follow itself does not
// read the file.
func Follow(settings Config, path string, home func() (string, error)) *Live {
	return &Live{settings: settings, home: home, path: sync.OnceValue(func() string {
		file, err := UnderHome(cmp.Or(path, defaultFile), home)
		if err != nil {
			return defaultFile
		}
		return file
	})}
}

// Owner returns HOST:PATH, the machine's host name and the configuration file's path. The database records retention
// limits under this name, so that it can distinguish between the configurations that share the database (RET-5).
func (l *Live) Owner() string {
	host, _ := os.Hostname() // without a host name, the path must do
	absolute, _ := syspath.Abs(l.path())
	return host + ":" + cmp.Or(absolute, l.path())
}

// Retention returns the limits that the configuration file currently sets for a queue. If a process kept the limits it
// read at startup, it would override limits that the user has since raised and delete items that should be kept
// (RET-5).
func (l *Live) Retention(queue string) inbox.Retention {
	settings := l.current()
	return settings.Retention(queue)
}

// Configured reports whether the file currently lists a queue.
func (l *Live) Configured(queue string) bool {
	_, listed := l.current().Queues[queue]
	return listed
}

// Servers returns the current value of watch.hosts.
func (l *Live) Servers() forges.Servers { return l.current().Watch.Hosts }

// NoLastWords reports whether last_words is currently false.
func (l *Live) NoLastWords() bool { return l.current().NoLastWords }

// Password returns the current database password (SRV-3).
func (l *Live) Password() string { return l.current().Password }

// current returns the settings, after reloading the file if it has changed. It keeps the previous
// settings while the file is missing, is invalid or names another database. Only a regular file is
// reloaded, because a pipe can be read only once.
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

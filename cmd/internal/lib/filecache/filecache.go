// Package filecache caches values that were read from files, so that a process that runs for days
// reads a file again only after it has changed.
package filecache

import (
	"errors"
	"io/fs"
	"math"
	"os"
	"sync"
	"time"
)

// Forever is the lifetime of a value that depends only on its file.
const Forever = time.Duration(math.MaxInt64)

// maxEntries bounds the memory for files that are no longer read. A full cache is cleared.
const maxEntries = 4096

// Key identifies a cached value.
type Key struct {
	Path     string
	Question string // distinguishes several values that come from one file
}

// Cache holds values that were read from files. Its zero value is empty, and it is safe for
// concurrent use.
type Cache[V any] struct {
	mu      sync.Mutex
	entries map[Key]entry[V]
}

type entry[V any] struct {
	value    V
	file     fs.FileInfo
	readAt   time.Time
	lifetime time.Duration
}

// Get returns the cached value for key, if the file still has the same identity, size and
// modification time and the value's lifetime is not over. Otherwise it calls read and caches the
// result. Read should return a lifetime of zero after an error.
func (c *Cache[V]) Get(key Key, read func() (value V, lifetime time.Duration)) V {
	file, _ := os.Stat(key.Path) // before read, so that a write meanwhile is noticed next time
	return c.get(key, file, read)
}

// GetIfExists is like Get, but returns the zero value for a file that does not exist, without calling read.
func (c *Cache[V]) GetIfExists(key Key, read func() (value V, lifetime time.Duration)) (value V) {
	file, err := os.Stat(key.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return value
	}
	return c.get(key, file, read)
}

// get does the work of Get. file is nil if it could not be examined.
func (c *Cache[V]) get(key Key, file fs.FileInfo, read func() (V, time.Duration)) V {
	now := time.Now()
	if file == nil || now.Sub(file.ModTime()) < timestampResolution(file.ModTime()) {
		value, _ := read()
		return value
	}

	c.mu.Lock()
	known := c.entries[key]
	c.mu.Unlock()
	if unchanged(known.file, file) && now.Sub(known.readAt) < known.lifetime {
		return known.value
	}

	value, lifetime := read()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil || len(c.entries) >= maxEntries {
		c.entries = map[Key]entry[V]{}
	}
	c.entries[key] = entry[V]{value, file, now, lifetime}
	return value
}

// Clear forgets all values.
func (c *Cache[V]) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries = nil
}

func unchanged(before, now fs.FileInfo) bool {
	if before == nil || !os.SameFile(before, now) {
		return false
	}
	return before.Size() == now.Size() && before.ModTime().Equal(now.ModTime())
}

// timestampResolution returns for how long after a write another write could give the file the same
// modification time. Get does not cache a value from a file that was written more recently than
// that.
func timestampResolution(written time.Time) time.Duration {
	if written.Nanosecond() == 0 { // FAT counts in steps of two seconds
		return 2 * time.Second
	}
	return 50 * time.Millisecond // some ticks of the kernel's clock
}

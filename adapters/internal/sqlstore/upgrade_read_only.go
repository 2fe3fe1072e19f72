package sqlstore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// readCopy is a migrated temporary copy of an old database that cannot be changed, such as a file that is mounted
// without its folder. Reading transactions use the copy instead (STO-6.14).
type readCopy struct {
	mu     sync.Mutex
	store  *Store      // nil if there is no copy
	source fingerprint // of the database, before it was copied
}

// fingerprint changes when another program writes to a database or its log.
type fingerprint [2]struct{ bytes, modifiedAt int64 }

func (s *Store) fingerprint() (current fingerprint) {
	for i, path := range []string{s.path, s.path + "-wal"} {
		if info, err := os.Stat(path); err == nil && info.Size() > 0 {
			current[i].bytes, current[i].modifiedAt = info.Size(), info.ModTime().UnixNano()
		}
	}
	return current
}

// checkFilesWritable is like checkWritable, but also asks the system for the permissions of the files and their folder.
func (s *Store) checkFilesWritable() error {
	if err := s.checkWritable(); err != nil {
		return err
	}
	code := s.diagnose(domain.ReadOnly)
	if info, err := os.Stat(s.path); win.Is && err == nil && info.Mode()&0o200 == 0 { // the attribute "read-only"
		code = domain.Denied
	}
	switch code {
	case domain.ReadOnly:
		return &domain.Error{Code: code, Text: "it is on a read-only file system", Remedy: remedyFor(code, s.path)}
	case domain.Denied:
		return &domain.Error{Code: code, Text: "you may not write to it or its folder", Remedy: remedyFor(code, s.path)}
	}
	return nil
}

// beginOnCopy begins a reading transaction on the migrated copy. It makes a new copy if the database has changed.
func (s *Store) beginOnCopy(ctx context.Context, p txPurpose) (*tx, error) {
	c := &s.readCopy
	c.mu.Lock()
	defer c.mu.Unlock()

	if source := s.fingerprint(); c.store == nil || source != c.source {
		c.discard()
		err := s.withinPolicy(ctx, func(ctx context.Context) (err error) {
			c.store, err = s.makeReadCopy(ctx)
			return err
		})
		if err != nil {
			return nil, err
		}
		c.source = source
	}
	return c.store.begin(ctx, p)
}

// makeReadCopy copies the database to the system's temporary folder, and migrates it there. Only this user can read
// the copy. If the process is killed, the next one that needs a copy deletes it.
func (s *Store) makeReadCopy(ctx context.Context) (*Store, error) {
	name := filepath.Join(os.TempDir(), "tundish-read-copy")
	for _, path := range atomicfile.Abandoned(name) {
		_ = os.Remove(path)
	}
	temp, err := atomicfile.Create(name, atomicfile.Options{})
	if err != nil {
		return nil, newReadCopyError(fileCode(err), systemCause(err))
	}
	copied, err := s.temporaryStore(temp)
	if err != nil {
		return nil, err
	}

	if err = s.copyPagesInto(ctx, temp); err == nil {
		err = copied.requireDatabase(ctx, reading())
	}
	if domain.CodeOf(err) == domain.Full {
		err = newReadCopyError(domain.Full, plainCause(domain.Full, err))
	}
	if err != nil {
		return nil, errors.Join(err, copied.discard())
	}
	return copied, nil
}

func newReadCopyError(code domain.Code, cause error) error {
	return &domain.Error{
		Code: code, Text: "it is read-only, and a temporary copy cannot be written to " + os.TempDir() + ": " + cause.Error(),
		Remedy: "set TMPDIR to a writable folder with room for the database",
	}
}

// discardReadCopy deletes the copy, if there is one.
func (s *Store) discardReadCopy() {
	s.readCopy.mu.Lock()
	defer s.readCopy.mu.Unlock()
	s.readCopy.discard()
}

// discard deletes the copy. Transactions that have begun on it can finish. The caller holds c.mu.
func (c *readCopy) discard() {
	if c.store != nil {
		_ = c.store.discard() // nothing in it needs saving
		c.store = nil
	}
}

package sqltest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const deletedLogWords = "was deleted while this program used it"

// storeWithLog returns a store that has two items in the database's file, and three more only in its log.
func (p Place) storeWithLog(t *testing.T) *sqlstore.Store {
	t.Helper()
	needs(t, "way to delete an open file")
	store := p.store(t, sqlstore.Options{})
	publishN(t, store, 2)
	must(t, store.Close())

	store = p.store(t, sqlstore.Options{})
	publishN(t, store, 3)
	return store
}

func (p Place) removeSideFiles(t *testing.T, suffixes ...string) {
	t.Helper()
	for _, suffix := range suffixes {
		must(t, os.Remove(p.path+suffix))
	}
}

// hasItems demands that another process finds so many items, and that the database is sound.
func (p Place) hasItems(t *testing.T, want string) {
	t.Helper()
	if got, _ := run(t, "read", p.path); got != want {
		t.Errorf("another process finds %s items, want %s", got, want)
	}
	if findings, err := check(t.Context(), p); err != nil || len(findings) > 0 {
		t.Errorf("check: %q, %v", findings, err)
	}
}

// Rules: STO-10.6, STO-10.7
func testDeletedLogIsSaved(t *testing.T, opener Opener) {
	for name, suffixes := range map[string][]string{"both files": {"-wal", "-shm"}, "the log": {"-wal"}, "its index": {"-shm"}} {
		t.Run(name, func(t *testing.T) {
			p := NewPlace(t, opener)
			store := p.storeWithLog(t)
			p.removeSideFiles(t, suffixes...)

			refuse(t, "a change", publish(t.Context(), store), domain.Unsupported, deletedLogWords)
			p.hasItems(t, "5")
			_, err := count(t.Context(), store)
			refuse(t, "a later read", err, domain.Unsupported, deletedLogWords)
			_ = store.Close() // the next test looks at its result
		})
	}

	t.Run("the program only ends", func(t *testing.T) {
		p := NewPlace(t, opener)
		store := p.storeWithLog(t)
		p.removeSideFiles(t, "-wal", "-shm")
		must(t, store.Leave())
		p.hasItems(t, "5")
	})

	t.Run("the database's permissions are set afterwards", func(t *testing.T) {
		p := NewPlace(t, opener)
		store := p.storeWithLog(t)
		p.removeSideFiles(t, "-wal", "-shm")
		time.Sleep(50 * time.Millisecond) // the clock of files is coarse, and the database must get a later change time
		must(t, os.Chmod(p.path, 0o600))

		must(t, store.Close())
		p.hasItems(t, "5")
	})

	t.Run("another process has only read", func(t *testing.T) {
		p := NewPlace(t, opener)
		store := p.storeWithLog(t)
		p.removeSideFiles(t, "-wal", "-shm")
		run(t, "read", p.path)

		refuse(t, "a change", publish(t.Context(), store), domain.Unsupported, deletedLogWords)
		must(t, store.Close())
		p.hasItems(t, "5")
	})
}

// Rules: STO-10.6, STO-10.7
func testDeletedLogSparesLaterCommits(t *testing.T, opener Opener) {
	for name, end := range map[string]func(*sqlstore.Store) error{"Close": (*sqlstore.Store).Close, "Leave": (*sqlstore.Store).Leave} {
		t.Run(name, func(t *testing.T) {
			p := NewPlace(t, opener)
			store := p.storeWithLog(t)
			p.removeSideFiles(t, "-wal", "-shm")
			run(t, "publish", p.path)

			refuse(t, name, end(store), domain.Unsupported, "may be lost")
			if left := p.Left(t); len(left) > 0 {
				t.Errorf("still open: %q", left)
			}
			p.hasItems(t, "3")
		})
	}

	t.Run("a vacuum has emptied the new log", func(t *testing.T) {
		p := NewPlace(t, opener)
		store := p.storeWithLog(t)
		p.removeSideFiles(t, "-wal", "-shm")
		run(t, "publish", p.path)
		run(t, "vacuum", p.path)

		refuse(t, "a change", publish(t.Context(), store), domain.Unsupported, "may be lost")
		refuse(t, "Close", store.Close(), domain.Unsupported, "may be lost")
		p.hasItems(t, "3")
	})
}

// Rules: STO-10.7
func testDeletedLogSparesACopy(t *testing.T, opener Opener) {
	// begin returns a store with five items. copyBack replaces them with one, as "rm" and "cp -p" would.
	begin := func(t *testing.T) (p Place, store *sqlstore.Store, copyBack func()) {
		backup := NewPlace(t, opener)
		other := backup.store(t, sqlstore.Options{})
		publishN(t, other, 1)
		must(t, other.Close())
		content, err := os.ReadFile(backup.path)
		must(t, err)

		p = NewPlace(t, opener)
		store = p.storeWithLog(t)
		time.Sleep(50 * time.Millisecond) // the clock of files is coarse, and the copy must not share the database's time
		return p, store, func() {
			p.removeSideFiles(t, "-wal", "-shm")
			must(t, os.WriteFile(p.path, content, 0o600))
			yesterday := time.Now().Add(-24 * time.Hour)
			must(t, os.Chtimes(p.path, yesterday, yesterday))
		}
	}

	t.Run("the program is idle", func(t *testing.T) {
		p, store, copyBack := begin(t)
		copyBack()

		refuse(t, "a change", publish(t.Context(), store), domain.Unsupported, "may be lost")
		refuse(t, "Close", store.Close(), domain.Unsupported, "may be lost")
		p.hasItems(t, "1")
	})

	t.Run("another process has read the copy", func(t *testing.T) {
		p, store, copyBack := begin(t)
		copyBack()
		run(t, "read", p.path)

		refuse(t, "Leave", store.Leave(), domain.Unsupported, "may be lost")
		p.hasItems(t, "1")
	})

	t.Run("a change commits to the deleted log afterwards", func(t *testing.T) {
		p, store, copyBack := begin(t)
		err := store.Update(t.Context(), func(w storage.Writer) error {
			_, err := w.Insert(inbox.Item{Queue: "q", Payload: []byte("1"), CreatedAt: 1000})
			copyBack()
			time.Sleep(50 * time.Millisecond) // so that the log is newer than the copy
			return err
		})

		refuse(t, "the change", err, domain.IO, deletedLogWords)
		refuse(t, "Close", store.Close(), domain.Unsupported, "may be lost")
		p.hasItems(t, "1")
	})
}

// A reader keeps the first checkpoint from finishing, which must not look like a foreign write to the database.
// Rules: STO-10.7
func testDeletedLogIsSavedBesideAReader(t *testing.T, opener Opener) {
	for name, isSameStore := range map[string]bool{"of the same store": true, "of another store": false} {
		t.Run(name, func(t *testing.T) {
			p := NewPlace(t, opener)
			store := p.storeWithLog(t)
			reader := store
			if !isSameStore {
				reader = p.store(t, sqlstore.Options{})
			}

			must(t, reader.View(t.Context(), func(storage.Reader) error {
				publishN(t, store, 1)
				p.removeSideFiles(t, "-wal", "-shm")
				refuse(t, "a change", publish(t.Context(), store), domain.Unsupported, deletedLogWords)
				return nil
			}))

			must(t, reader.Close())
			p.hasItems(t, "6")
		})
	}
}

// Rules: STO-10.6
func testLogDeletedDuringChange(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	store := p.storeWithLog(t)
	err := store.Update(t.Context(), func(w storage.Writer) error {
		p.removeSideFiles(t, "-wal", "-shm")
		_, err := w.Insert(inbox.Item{Queue: "q", Payload: []byte("1"), CreatedAt: 1000})
		return err
	})

	refuse(t, "the change", err, domain.IO, deletedLogWords)
	if !errors.Is(err, storage.ErrUnknown) {
		t.Errorf("want an unknown outcome, got %v", err)
	}
	p.hasItems(t, "6")
	must(t, store.Close())
}

// Rules: STO-10.1, STO-10.4, STO-10.6
func testLogLeavesLegitimately(t *testing.T, opener Opener) {
	needs(t, "way to move an open file")
	p := NewPlace(t, opener)
	store := p.store(t, sqlstore.Options{Warn: func(string) {}})
	publishN(t, store, 1)

	run(t, "vacuum", p.path)
	must(t, publish(t.Context(), store))

	folder := filepath.Dir(p.path)
	must(t, os.Rename(folder, p.beside("away")))
	store.TrimLog()
	_, err := count(t.Context(), store) // it closes the connections
	must(t, errors.Join(err, os.Rename(p.beside("away"), folder)))
	p.hasItems(t, "2") // its last connection deletes the log
	must(t, publish(t.Context(), store))

	must(t, os.RemoveAll(folder))
	run(t, "publish", p.path)
	must(t, publish(t.Context(), store))
	must(t, store.Close())
	p.hasItems(t, "2")
}

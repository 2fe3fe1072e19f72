package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/ports/storage"
)

// Backup implements [storage.Maintenance]. It writes the copy next to path under
// another name, and renames it when it is complete and synced. If it is killed, the
// next maintenance command deletes the unfinished copy.
func (s *Store) Backup(ctx context.Context, path string, replace bool) (storage.Backup, error) {
	target, err := filepath.Abs(path)
	if err != nil {
		return storage.Backup{}, fileError("write", path, err)
	}
	if err := s.checkBackupTarget(target, replace); err != nil {
		return storage.Backup{}, err
	}
	p := reading(inboxSchema)
	p.op = "copy"
	if err := s.requireDatabase(ctx, p); err != nil {
		return storage.Backup{}, err
	}
	s.removeAbandoned()
	part, err := atomicfile.Create(target, atomicfile.Options{Replace: replace, NoteAt: s.path})
	if err != nil {
		return storage.Backup{}, fileError("write", target, err)
	}
	defer part.Discard()
	if err := s.copyInto(ctx, part, target); err != nil {
		return storage.Backup{}, err
	}
	result := storage.Backup{}
	if result.Items, err = s.countItems(ctx, part.Name()); err != nil {
		return storage.Backup{}, err
	}
	if info, err := part.Stat(); err == nil {
		result.Bytes = info.Size()
	}
	err = part.Commit()
	if errors.Is(err, fs.ErrExist) {
		return storage.Backup{}, fileExistsError(target)
	}
	if err != nil {
		return storage.Backup{}, fileError("write", target, err)
	}
	return result, nil
}

// fileExistsError returns the error for a file that exists.
func fileExistsError(path string) error {
	return &domain.Error{
		Code: domain.Invalid, Text: fmt.Sprintf("%s exists", win.Quote(path)), Remedy: "name another file, or replace it with --force",
	}
}

// checkBackupTarget returns an error if target must not be overwritten.
func (s *Store) checkBackupTarget(target string, replace bool) error {
	refuse := func(remedy, format string) error {
		return &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf(format, win.Quote(target)), Remedy: remedy}
	}
	info, err := os.Stat(target)
	switch {
	case s.isReserved(target):
		return refuse("name another file", "%s is a name that the database uses itself")
	case errors.Is(err, fs.ErrNotExist):
		if _, err := os.Lstat(target); err == nil {
			return refuse("name another file", "%s is a link to a file that does not exist")
		}
	case err != nil:
		return fileError("write", target, err)
	case !info.Mode().IsRegular():
		return refuse("name a file", "%s is not a regular file")
	case s.isDatabaseFile(info):
		return refuse("name another file", "%s belongs to the database itself")
	case !replace:
		return fileExistsError(target)
	}
	if target, err = atomicfile.Resolve(target); err != nil {
		return fileError("write", target, err)
	}
	if err := checkPathLength(target); err != nil {
		return err
	}
	for _, beside := range []string{"-wal", "-journal"} {
		if info, err := os.Stat(target + beside); err == nil && info.Size() > 0 {
			return refuse("name another file", "%s has the log of a database beside it, which would spoil a new one there")
		}
	}
	return nil
}

// isReserved reports whether SQLite uses this name for a file next to the database, now
// or later. It would delete the copy, or use it as its own file.
func (s *Store) isReserved(path string) bool {
	suffix, hasPrefix := strings.CutPrefix(filepath.Base(path), filepath.Base(s.path))
	if !hasPrefix || suffix != "-wal" && suffix != "-shm" && suffix != "-journal" {
		return false
	}
	folder, err := os.Stat(filepath.Dir(path))
	own, ownErr := os.Stat(filepath.Dir(s.path))
	return err == nil && ownErr == nil && os.SameFile(folder, own)
}

// isDatabaseFile reports whether a file belongs to the database.
func (s *Store) isDatabaseFile(info fs.FileInfo) bool {
	for _, path := range []string{s.path, s.path + "-wal", s.path + "-shm"} {
		if own, err := os.Stat(path); err == nil && os.SameFile(own, info) {
			return true
		}
	}
	return false
}

// createTempCopy creates an empty file next to the database for a copy of it. Only the owner
// can read it. Discard deletes it.
func (s *Store) createTempCopy() (*atomicfile.File, error) {
	s.removeAbandoned()
	like, err := os.Stat(s.path)
	if err != nil {
		like = nil
	}
	return atomicfile.Create(s.path, atomicfile.Options{Like: like})
}

// removeAbandoned deletes unfinished copies that killed processes have left.
func (s *Store) removeAbandoned() {
	if s.locklessFS.Load() != nil { // the host's copies would all look abandoned
		return
	}
	for _, path := range atomicfile.Abandoned(s.path) {
		_ = os.Remove(path)
	}
}

// copyInto writes a consistent copy of the database, with its log, to the empty file
// part. Target is the name in error messages.
func (s *Store) copyInto(ctx context.Context, part *atomicfile.File, target string) error {
	const op = "copy"
	conn, err := s.dedicatedConnection(ctx, op)
	if err != nil {
		return err
	}
	defer conn.close()
	defer s.beginLongRead()()
	return s.newLockWaiter().retry(ctx, op, func() error {
		err := conn.exec(ctx, "VACUUM INTO ?", part.Name())
		if err == nil {
			err = part.Sync()
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
		return s.copyError(target, err)
	})
}

// copyError returns the error for the copy or for the database, whichever has failed.
func (s *Store) copyError(target string, err error) error {
	code := s.classify(err)
	if code == domain.IO && platform.DiskFull(filepath.Dir(target)) {
		code, err = domain.Full, errors.New("the disk is full") // a driver may have said something else
	}
	switch code {
	case domain.Full, domain.IO, domain.ReadOnly, domain.Denied:
		return &domain.Error{
			Code: code, Text: fmt.Sprintf("cannot write the copy %s", win.Quote(target)), Err: err,
			Remedy: "free space on its disk, or name another file",
		}
	}
	return err
}

// countItems returns the number of items in a copy.
func (s *Store) countItems(ctx context.Context, path string) (items int64, err error) {
	copied := newStore(s.driver, s.opts, path)
	defer func() { err = errors.Join(err, copied.Close()) }()
	conn, err := copied.connect(ctx)
	if err != nil {
		return 0, copied.describeError(ctx, "read", err)
	}
	defer conn.close()
	if err := conn.raw.GetContext(ctx, &items, "SELECT COALESCE(SUM(kept), 0) FROM queue"); err != nil {
		return 0, copied.describeError(ctx, "read", err)
	}
	return items, nil
}

// fileError wraps an error of the operating system about another file than the
// database.
func fileError(op, path string, err error) error {
	code := systemCode(err)
	if code == domain.Internal {
		code = domain.IO
	}
	return &domain.Error{Code: code, Text: fmt.Sprintf("cannot %s %s", op, win.Quote(path)), Remedy: "name another file", Err: systemCause(err)}
}

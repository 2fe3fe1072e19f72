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
	"github.com/tundish-go/tundish/internal/lib/syspath"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/ports/storage"
)

// Backup implements [storage.Maintenance]. It writes the copy to a temporary file next to path, and
// renames that when it is complete, synced and checked. If the process is killed, the next maintenance
// command deletes the temporary file. A database of an earlier release is copied as it is, so that
// this release can make the backup for going back (STO-6.15).
func (s *Store) Backup(ctx context.Context, path string, replace bool) (storage.Backup, error) {
	target, err := syspath.Abs(path)
	if err != nil {
		return storage.Backup{}, fileError("write", path, err)
	}
	if err := s.checkBackupTarget(target, replace); err != nil {
		return storage.Backup{}, err
	}
	p := inspecting()
	p.op = "copy"
	if err := s.requireDatabase(ctx, p); err != nil {
		return storage.Backup{}, err
	}
	s.removeAbandoned()
	temp, err := atomicfile.Create(target, atomicfile.Options{Replace: replace, LinkBeside: s.path})
	if err != nil {
		return storage.Backup{}, fileError("write", target, err)
	}
	defer temp.Discard()
	if err := s.copyInto(ctx, temp, target); err != nil {
		return storage.Backup{}, err
	}

	result := storage.Backup{}
	result.Items, err = s.checkCopy(ctx, temp.Name())
	if domain.CodeOf(err) == domain.Corrupt {
		return storage.Backup{}, s.keepDamagedCopy(temp, target, err)
	}
	if err != nil {
		return storage.Backup{}, err
	}
	if info, err := temp.Stat(); err == nil {
		result.Bytes = info.Size()
	}

	err = temp.Commit()
	if errors.Is(err, fs.ErrExist) {
		return storage.Backup{}, fileExistsError(target)
	}
	if err != nil {
		return storage.Backup{}, fileError("write", target, err)
	}
	return result, nil
}

func fileExistsError(path string) error {
	return &domain.Error{
		Code: domain.Invalid, Text: fmt.Sprintf("%s exists", win.Quote(path)), Remedy: "name another file, or replace it with --force",
	}
}

// checkBackupTarget returns an error if a backup must not be written to target.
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
	for _, suffix := range []string{"-wal", "-journal"} {
		info, err := os.Stat(target + suffix)
		if err == nil && info.Size() > 0 {
			return refuse("name another file", "%s has the log of a database beside it, and SQLite would apply that log to the backup")
		}
	}
	return nil
}

// isReserved reports whether path is one of the names that SQLite uses for the database's side
// files, whether or not that file exists now. SQLite would delete or overwrite a backup there.
func (s *Store) isReserved(path string) bool {
	suffix, hasPrefix := strings.CutPrefix(filepath.Base(path), filepath.Base(s.path))
	isSideFile := suffix == "-wal" || suffix == "-shm" || suffix == "-journal"
	if !hasPrefix || !isSideFile {
		return false
	}
	folder, err := os.Stat(filepath.Dir(path))
	own, ownErr := os.Stat(filepath.Dir(s.path))
	return err == nil && ownErr == nil && os.SameFile(folder, own)
}

// isDatabaseFile reports whether info describes the database file, its log or its shared-memory
// file.
func (s *Store) isDatabaseFile(info fs.FileInfo) bool {
	for _, path := range []string{s.path, s.path + "-wal", s.path + "-shm"} {
		if own, err := os.Stat(path); err == nil && os.SameFile(own, info) {
			return true
		}
	}
	return false
}

// createTempCopy creates an empty temporary file next to the database, into which the database can
// be copied. Only the file's owner can read it. The caller must call Discard on the file.
func (s *Store) createTempCopy() (*atomicfile.File, error) {
	s.removeAbandoned()
	like, err := os.Stat(s.path)
	if err != nil {
		like = nil
	}
	return atomicfile.Create(s.path, atomicfile.Options{Like: like})
}

// removeAbandoned deletes the temporary copies that killed processes have left behind.
func (s *Store) removeAbandoned() {
	// Without shared locks, a copy that is in use outside this container would look abandoned.
	if s.readOnly.Load() != nil {
		return
	}
	for _, path := range atomicfile.Abandoned(s.path) {
		_ = os.Remove(path)
	}
}

// copyInto writes a consistent copy of the database, including the commits in its log, to the empty
// file temp. The copy is compact, because SQLite rebuilds every table and index. target is the name for error messages.
func (s *Store) copyInto(ctx context.Context, temp *atomicfile.File, target string) error {
	return s.writeCopy(ctx, temp, target, func(conn *connection) error {
		return conn.exec(ctx, "VACUUM INTO ?", temp.Name())
	})
}

// writeCopy calls write, which copies the database of conn to temp, and then syncs that file.
func (s *Store) writeCopy(ctx context.Context, temp *atomicfile.File, target string, write func(conn *connection) error) error {
	const op = "copy"
	conn, err := s.dedicatedConnection(ctx, op)
	if err != nil {
		return err
	}
	defer conn.close()
	defer s.beginLongRead()()
	err = s.newLockWaiter().retry(ctx, op, func() error {
		err := write(conn)
		if err == nil || ctx.Err() != nil {
			return err
		}
		return s.copyError(target, err)
	})
	if err != nil {
		_ = os.Remove(temp.Name() + "-journal") // SQLite leaves it if the disk fills up, and the caller deletes only temp
		return err
	}

	if err := temp.Sync(); err != nil {
		return unwrittenCopy(target, fileCode(err), systemCause(err))
	}
	return nil
}

// copyError returns the error for a failed copy of the database. If err suggests a failed write,
// such as a full disk, the result names target as the cause. Any other error is about the database
// itself, and is returned unchanged.
func (s *Store) copyError(target string, err error) error {
	code := s.classify(err)
	if code == domain.IO && platform.LacksRoom(filepath.Dir(target), lowSpaceBytes) {
		code = domain.Full // some drivers report a general I/O error
	}
	switch code {
	case domain.Full, domain.IO, domain.ReadOnly, domain.Denied:
		return unwrittenCopy(target, code, err)
	}
	return err
}

func unwrittenCopy(target string, code domain.Code, cause error) error {
	return &domain.Error{
		Code: code, Text: fmt.Sprintf("cannot write the copy %s", win.Quote(target)), Err: plainCause(code, cause),
		Remedy: "free space on its disk, or name another file",
	}
}

// backupAt returns a store that reads the backup at path. No other program writes to a backup, so it may be on a
// network share. The store gives no warnings, because they would be advice for a database in use.
func (s *Store) backupAt(path string) *Store {
	backup := newStore(s.driver, Options{ContainerOnly: s.opts.ContainerOnly}, path)
	backup.isBackup = true
	return backup
}

// checkCopy checks the new copy at path as a restore would, and returns the number of its items. If a restore would
// refuse it, the error has code Corrupt (CARE-2.5).
func (s *Store) checkCopy(ctx context.Context, path string) (items int64, err error) {
	copied := s.backupAt(path)
	defer func() { err = errors.Join(err, copied.Close()) }()
	if err := copied.checkRestorable(ctx); err != nil {
		return 0, err
	}
	err = copied.view(ctx, inspecting(), func(t *tx) error {
		query := "SELECT COALESCE(SUM(kept), 0) FROM queue"
		if t.version == schemaVersion012 {
			query = "SELECT COUNT(*) FROM items"
		}
		_, err := t.Get(&items, query)
		return err
	})
	return items, err
}

// keepDamagedCopy gives a copy that has failed its check a free name beside target, because it may hold the only
// copy of the latest items. It returns the error of the backup.
func (s *Store) keepDamagedCopy(temp *atomicfile.File, target string, damage error) error {
	failure := &domain.Error{
		Code:   domain.Corrupt,
		Text:   cannot("back up", s.path) + ", because it is damaged, and restore would refuse the copy",
		Remedy: fmt.Sprintf("to save the items, run tundish --db %s export FILE, and import that file into a new database", win.Quote(s.path)),
	}
	if found, ok := errors.AsType[*domain.Error](damage); ok && found.Err == nil { // other errors name the temporary file
		failure.Text += " (" + found.Text + ")"
	}

	besideTemp := filepath.Join(filepath.Dir(temp.Name()), filepath.Base(target)) // target may be a link to another disk
	kept, err := nameCopy(temp, besideTemp, ".damaged")
	if err != nil {
		failure.Remedy = fmt.Sprintf("nothing was written to %s, and the copy could not be kept (%v); %s", win.Quote(target), errors.Unwrap(err), failure.Remedy)
		return failure
	}
	failure.Remedy = fmt.Sprintf("nothing was written to %s, and the copy is kept in %s; %s", win.Quote(target), win.Quote(kept), failure.Remedy)
	return failure
}

// fileError wraps an operating system error about a file other than the database.
func fileError(op, path string, err error) error {
	code := fileCode(err)
	return &domain.Error{Code: code, Text: fmt.Sprintf("cannot %s %s", op, win.Quote(path)), Remedy: "name another file", Err: systemCause(err)}
}

package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// classify returns the code for an error of the store, the driver or the operating system.
func (s *Store) classify(err error) domain.Code {
	var e *domain.Error
	if errors.As(err, &e) {
		return e.Code
	}
	code := s.driver.Classify(err)
	if code == domain.IO || code == domain.Internal {
		if system := systemCode(err); system != domain.Internal {
			return system
		}
	}
	return code
}

// describeError wraps a driver error in a [domain.Error] that names the operation and the path. A
// domain.Error is returned unchanged. If ctx has ended, that is reported as the cause, whatever the
// driver says (STO-5).
func (s *Store) describeError(ctx context.Context, op string, err error) error {
	var e *domain.Error
	if errors.As(err, &e) {
		return err
	}
	if ctx.Err() != nil {
		return deadlineError(ctx, op, s.path)
	}

	code := s.classify(err)
	if s.readOnly.Load() != nil && !s.isBackup && (code == domain.Corrupt || code == domain.IO) {
		return &domain.Error{Code: code, Text: cannot(op, s.path), Err: err, Remedy: "the host may be writing to it: try again, or run this on the host"}
	}
	switch code {
	case domain.Busy:
		return s.busyError(op, err)
	case domain.Foreign:
		return &domain.Error{
			Code: code, Text: fmt.Sprintf("%s is not an SQLite database", win.Quote(s.path)),
			Remedy: fmt.Sprintf("name another file, or restore a backup if this was your database: tundish --db %s restore FILE", win.Quote(s.path)),
		}
	case domain.IO, domain.ReadOnly:
		if better := s.diagnose(code); better != domain.Internal {
			code = better
		}
	}
	return &domain.Error{Code: code, Text: cannot(op, s.path), Remedy: remedyFor(code, s.path), Err: plainCause(code, err)}
}

// plainCause replaces a driver's error with the operating system's, if the disk is full or access is denied. The
// drivers' messages differ between their versions, and may only say "disk I/O error".
func plainCause(code domain.Code, err error) error {
	switch {
	case code == domain.Full && win.Errno(err) == syscall.EDQUOT:
		return syscall.EDQUOT
	case code == domain.Full:
		return syscall.ENOSPC
	case code == domain.Denied:
		return syscall.EACCES
	}
	return err
}

func (s *Store) busyError(op string, err error) error {
	return &domain.Error{
		Code: domain.Busy, Text: cannot(op, s.path) + ", which another program keeps locked",
		Remedy: remedyFor(domain.Busy, s.path), Err: err,
	}
}

// foreignError returns the error for a file that does not belong to tundish. Its text is the path
// followed by what.
func (s *Store) foreignError(what string) error {
	return &domain.Error{
		Code: domain.Foreign, Text: fmt.Sprintf("%s %s", win.Quote(s.path), what), Remedy: remedyFor(domain.Foreign, s.path),
	}
}

func (s *Store) newerSchemaError(version int64) error {
	return &domain.Error{
		Code: domain.Newer, Remedy: remedyFor(domain.Newer, s.path),
		Text: fmt.Sprintf("%s has schema %d, and this tundish knows none above %d", win.Quote(s.path), version, schema.Latest),
	}
}

// diagnose asks the operating system why SQLite could not open, read or write a file, since the
// drivers report that inconsistently or not at all. It returns Internal if it finds no cause.
func (s *Store) diagnose(code domain.Code) domain.Code {
	folder := filepath.Dir(s.path)
	for _, path := range []string{s.path, s.path + "-wal", s.path + "-shm", folder} {
		if code := systemCode(platform.Accessible(path)); code != domain.Internal {
			return code
		}
	}
	if code == domain.IO && platform.LacksRoom(folder, lowSpaceBytes) {
		return domain.Full
	}
	return domain.Internal
}

// contextDone reports whether ctx has ended. If its deadline has passed but its timer has not fired
// yet, contextDone waits for that. While SQLite runs, timers can fire up to ten milliseconds late,
// and nothing may be committed after the deadline (PULL-11).
func contextDone(ctx context.Context) bool {
	if end, ok := ctx.Deadline(); ok && !time.Now().Before(end) {
		<-ctx.Done()
	}
	return ctx.Err() != nil
}

// deadlineError returns the error for an operation whose context has ended.
func deadlineError(ctx context.Context, op, path string) error {
	return &domain.Error{
		Code: domain.Deadline, Text: cannot(op, path) + " in the time given", Err: context.Cause(ctx),
	}
}

// systemError wraps an operating system error about the database or its folder.
func systemError(op, path string, err error) error {
	code := fileCode(err)
	return &domain.Error{Code: code, Text: cannot(op, path), Remedy: remedyFor(code, path), Err: systemCause(err)}
}

// fileCode returns the code of a failed operation on a file. It is IO unless the error says more.
func fileCode(err error) domain.Code {
	if code := systemCode(err); code != domain.Internal {
		return code
	}
	return domain.IO
}

func cannot(op, path string) string {
	return fmt.Sprintf("cannot %s the database %s", op, win.Quote(path))
}

// systemCode returns the code for an operating system error, or Internal if none fits.
func systemCode(err error) domain.Code {
	switch win.Errno(err) {
	case syscall.EBUSY:
		if win.Is {
			return domain.Busy
		}
	case syscall.ENOSPC, syscall.EDQUOT:
		return domain.Full
	case syscall.EROFS:
		return domain.ReadOnly
	case syscall.EACCES, syscall.EPERM:
		return domain.Denied
	}
	return domain.Internal
}

// systemCause strips the path from err, because the surrounding message already names it.
func systemCause(err error) error {
	var e *fs.PathError
	if errors.As(err, &e) {
		return e.Err
	}
	if failedRename, ok := errors.AsType[*os.LinkError](err); ok {
		return failedRename.Err
	}
	return err
}

// remedyFor returns the advice for an error code, or "" if there is none.
func remedyFor(code domain.Code, path string) string {
	switch code {
	case domain.Busy:
		return "try again, and end the program that holds the lock if it hangs"
	case domain.Full:
		return "free space on its disk"
	case domain.ReadOnly:
		return "make the file, its -wal and -shm, and its folder writable, or name another database"
	case domain.Denied:
		return "make the file, its -wal and -shm, and its folder belong to you, or name another database"
	case domain.Foreign:
		return "name another file for the database"
	case domain.Newer:
		return "install a newer tundish"
	case domain.Corrupt:
		return fmt.Sprintf("restore a backup, which keeps the damaged file: tundish --db %s restore FILE", win.Quote(path))
	case domain.Unsupported:
		return "name a database on a local disk"
	case domain.IO:
		return "look at the disk and at the folder of the file"
	}
	return ""
}

// PrimaryCode maps an SQLite result code to an error code. It considers only the primary result
// code, which is the low byte. The driver packages use it for [Driver.Classify].
func PrimaryCode(code int) domain.Code {
	switch code & 0xff {
	case 3, 23: // PERM, AUTH
		return domain.Denied
	case 5, 6, 15: // BUSY, LOCKED, PROTOCOL: another connection was faster
		return domain.Busy
	case 8: // READONLY
		return domain.ReadOnly
	case 10, 14: // IOERR, CANTOPEN
		return domain.IO
	case 11: // CORRUPT
		return domain.Corrupt
	case 13: // FULL
		return domain.Full
	case 22: // NOLFS
		return domain.Unsupported
	case 26: // NOTADB
		return domain.Foreign
	}
	return domain.Internal
}

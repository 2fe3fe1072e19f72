package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/inbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/ports/storage"
)

// Restore implements [storage.Maintenance].
//
// It first copies the copy to a file next to the database. That one can be migrated and
// checked completely, and nobody changes it meanwhile. Then one transaction empties all
// tables of the database and fills them from it. So all processes can keep the file
// open. If the database is damaged, it is renamed, and the staged copy takes its place.
func (s *Store) Restore(ctx context.Context, path string, hold outbox.Hold) (done storage.Restored, err error) {
	if err := cmp.Or(s.checkFileSystem(), s.checkWritable()); err != nil {
		return done, err
	}
	staged, err := s.stage(ctx, path)
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, staged.discard()) }()
	if err := s.newLockWaiter().acquireWriterSlot(ctx); err != nil {
		return done, err
	}
	defer func() { <-s.writerSlot }()
	for again := true; again; _, again = errors.AsType[tablesAddedError](err) { // there are only few tables to add
		done, err = s.restoreInPlace(ctx, staged.path, hold)
	}
	switch {
	case err != nil && s.isDamage(err):
		staged.tempFile.Release()
		return s.replaceFile(ctx, staged.path, hold)
	case domain.CodeOf(err) == domain.Foreign:
		return done, s.foreignError("never was a database of tundish")
	}
	return done, err
}

// restoreInPlace replaces the content of the database by that of the staged copy.
func (s *Store) restoreInPlace(ctx context.Context, staged string, hold outbox.Hold) (done storage.Restored, err error) {
	if err := s.matchSchemas(ctx, staged); err != nil {
		return done, err
	}
	findings, err := s.runCheck(ctx, func(t *tx) ([]string, error) { return t.quickCheck("") })
	if err != nil {
		return done, err
	}
	if len(findings) > 0 { // some damage would stay
		return done, &domain.Error{Code: domain.Corrupt, Text: findings[0]}
	}
	conn, err := s.dedicatedConnection(ctx, "restore")
	if err != nil {
		return done, err
	}
	defer conn.close()
	return s.replaceAll(ctx, conn, staged, hold)
}

// stage makes a separate database from the file at path, and checks it.
func (s *Store) stage(ctx context.Context, path string) (staged *Store, err error) {
	source, err := s.storeAt(path)
	if err != nil {
		return nil, err
	}
	if err := checkPathLength(source.path); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	if info, err := os.Stat(source.path); err == nil && s.isDatabaseFile(info) {
		return nil, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("%s is the database itself", win.Quote(path)), Remedy: "name a backup"}
	}
	if err := source.checkBackup(ctx); err != nil {
		return nil, err
	}
	if err := makeFolder(filepath.Dir(s.path)); err != nil {
		return nil, systemError("make the folder of", s.path, err)
	}
	part, err := s.createTempCopy()
	if err != nil {
		return nil, systemError("restore", s.path, err)
	}
	if staged, err = s.storeAt(part.Name()); err != nil {
		part.Discard()
		return nil, err
	}
	staged.tempFile = part
	if err = source.copyInto(ctx, part, part.Name()); err == nil {
		err = errors.Join(staged.verifyStaged(ctx, path), staged.Close())
	}
	if err != nil {
		return nil, errors.Join(err, staged.discard())
	}
	return staged, nil
}

// storeAt returns a store for another file.
func (s *Store) storeAt(path string) (*Store, error) {
	abs, err := resolvePath(path)
	if err != nil {
		return nil, fileError("read", path, err)
	}
	return newStore(s.driver, s.opts, abs), nil
}

// checkBackup returns an error if the file is neither a database of tundish nor one of the
// old program. It changes nothing.
func (s *Store) checkBackup(ctx context.Context) error {
	err := s.inspectBackup(ctx)
	var refused *domain.Error
	if !errors.As(err, &refused) {
		return err
	}
	switch refused.Code {
	case domain.Foreign:
		return &domain.Error{Code: refused.Code, Text: refused.Text, Remedy: remedyUseBackup}
	case domain.Corrupt:
		return &domain.Error{Code: refused.Code, Text: refused.Text, Err: refused.Err, Remedy: remedyAnotherBackup}
	}
	return err
}

const (
	remedyUseBackup     = "name a file that tundish backup made"
	remedyAnotherBackup = "restore another backup; nothing was changed"
)

func (s *Store) inspectBackup(ctx context.Context) error {
	there, err := s.exists()
	if err != nil {
		return err
	}
	if !there {
		return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no backup at %s", win.Quote(s.path)), Remedy: remedyUseBackup}
	}
	conn, err := s.dedicatedConnection(ctx, "read")
	if err != nil {
		return err
	}
	defer conn.close()
	var found dbState
	err = s.newLockWaiter().retry(ctx, "read", func() (err error) {
		found, _, err = s.beginAndInspect(ctx, conn, "BEGIN", inboxSchema)
		return err
	})
	if err != nil {
		return err
	}
	_ = conn.rollback(ctx)
	if found == stateEmpty {
		return s.foreignError("holds no tables")
	}
	return nil
}

// verifyStaged converts or migrates a staged copy, and looks for damage. Name is the
// original file. Rows that could already not be read in the original are accepted.
func (s *Store) verifyStaged(ctx context.Context, name string) error {
	s.opts.Warn = nil // the messages would be about a temporary file
	if _, err := s.change(ctx, writing(inboxSchema), func(*tx) error { return nil }); err != nil {
		return err
	}
	findings, err := s.findDamage(ctx)
	for _, check := range []func(*tx) ([]string, error){(*tx).findMissingObjects, (*tx).findOrphans, func(t *tx) ([]string, error) { return inbox.FindMiscounts(t) }} {
		if err != nil || len(findings) > 0 {
			break
		}
		findings, err = s.runCheck(ctx, check)
	}
	if err == nil && len(findings) > 0 {
		err = &domain.Error{Code: domain.Corrupt, Text: strings.Join(findings[:min(3, len(findings))], "; ")}
	}
	switch domain.CodeOf(err) {
	case domain.Full, domain.IO, domain.Busy: // another backup would have the same problem
		return err
	}
	if err == nil {
		return nil
	}
	return &domain.Error{
		Code: domain.CodeOf(err), Text: fmt.Sprintf("the backup %s cannot be used", win.Quote(name)), Err: err,
		Remedy: remedyAnotherBackup,
	}
}

// discard deletes a staged copy with all its files.
func (s *Store) discard() error {
	err := s.Close()
	for _, suffix := range []string{"-wal", "-shm", "-journal"} {
		os.Remove(s.path + suffix)
	}
	s.tempFile.Discard()
	for _, name := range pathsWithPrefix(s.path + ".old-0.1.2") { // a conversion has left a copy of the copy
		os.Remove(name)
	}
	return err
}

// pathsWithPrefix returns the files whose paths begin with a text.
func pathsWithPrefix(prefix string) (paths []string) {
	folder, start := filepath.Split(prefix)
	entries, _ := os.ReadDir(folder) // without the folder there are none
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), start) {
			paths = append(paths, folder+entry.Name())
		}
	}
	return paths
}

// matchSchemas migrates both databases to the later one of their schemas. It creates
// this one if necessary.
func (s *Store) matchSchemas(ctx context.Context, path string) (err error) {
	staged, err := s.storeAt(path)
	if err != nil {
		return err
	}
	staged.opts.Warn = nil // it would repeat the warnings
	defer func() { err = errors.Join(err, staged.Close()) }()
	version := int64(inboxSchema)
	for _, store := range []*Store{staged, s, staged} {
		t, err := store.begin(ctx, writing(version))
		if err != nil {
			return err
		}
		version = t.schema
		t.release()
	}
	return nil
}

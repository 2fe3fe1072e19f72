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
	if err := cmp.Or(s.suitable(), s.writable()); err != nil {
		return done, err
	}
	staged, err := s.stage(ctx, path)
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, staged.discard()) }()
	if err := s.lockWait().turn(ctx); err != nil {
		return done, err
	}
	defer func() { <-s.writer }()
	for again := true; again; _, again = errors.AsType[tablesAddedError](err) { // there are only few tables to add
		done, err = s.fill(ctx, staged.path, hold)
	}
	switch {
	case err != nil && s.isDamage(err):
		staged.part.Release()
		return s.replaceFile(ctx, staged.path, hold)
	case domain.CodeOf(err) == domain.Foreign:
		return done, s.foreign("never was a database of tundish")
	}
	return done, err
}

// fill replaces the content of the database by that of the staged copy.
func (s *Store) fill(ctx context.Context, staged string, hold outbox.Hold) (done storage.Restored, err error) {
	if err := s.matchSchemas(ctx, staged); err != nil {
		return done, err
	}
	findings, err := s.find(ctx, func(t *tx) ([]string, error) { return t.quickCheck("") })
	if err != nil {
		return done, err
	}
	if len(findings) > 0 { // some damage would stay
		return done, &domain.Error{Code: domain.Corrupt, Text: findings[0]}
	}
	own, err := s.dedicatedSession(ctx, "restore")
	if err != nil {
		return done, err
	}
	defer own.close()
	return s.replaceAll(ctx, own, staged, hold)
}

// stage makes a separate database from the file at path, and checks it.
func (s *Store) stage(ctx context.Context, path string) (staged *Store, err error) {
	source, err := s.sibling(path)
	if err != nil {
		return nil, err
	}
	if err := checkLength(source.path); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	if info, err := os.Stat(source.path); err == nil && s.isPart(info) {
		return nil, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("%s is the database itself", win.Quote(path)), Remedy: "name a backup"}
	}
	if err := source.readable(ctx); err != nil {
		return nil, err
	}
	if err := makeFolder(filepath.Dir(s.path)); err != nil {
		return nil, placeError("make the folder of", s.path, err)
	}
	part, err := s.newPart()
	if err != nil {
		return nil, placeError("restore", s.path, err)
	}
	if staged, err = s.sibling(part.Name()); err != nil {
		part.Discard()
		return nil, err
	}
	staged.part = part
	if err = source.copyInto(ctx, part, part.Name()); err == nil {
		err = errors.Join(staged.verifyStaged(ctx, path), staged.Close())
	}
	if err != nil {
		return nil, errors.Join(err, staged.discard())
	}
	return staged, nil
}

// sibling returns a store for another file.
func (s *Store) sibling(path string) (*Store, error) {
	abs, err := resolve(path)
	if err != nil {
		return nil, fileError("read", path, err)
	}
	return newStore(s.driver, s.opts, abs), nil
}

// readable returns an error if the file is neither a database of tundish nor one of the
// old program. It changes nothing.
func (s *Store) readable(ctx context.Context) error {
	err := s.inspectBackup(ctx)
	var refused *domain.Error
	if !errors.As(err, &refused) {
		return err
	}
	switch refused.Code {
	case domain.Foreign:
		return &domain.Error{Code: refused.Code, Text: refused.Text, Remedy: madeByBackup}
	case domain.Corrupt:
		return &domain.Error{Code: refused.Code, Text: refused.Text, Err: refused.Err, Remedy: anotherBackup}
	}
	return err
}

const (
	madeByBackup  = "name a file that tundish backup made"
	anotherBackup = "restore another backup; nothing was changed"
)

func (s *Store) inspectBackup(ctx context.Context) error {
	there, err := s.exists()
	if err != nil {
		return err
	}
	if !there {
		return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no backup at %s", win.Quote(s.path)), Remedy: madeByBackup}
	}
	sess, err := s.dedicatedSession(ctx, "read")
	if err != nil {
		return err
	}
	defer sess.close()
	var found state
	err = s.lockWait().lock(ctx, "read", func() (err error) {
		found, _, err = s.look(ctx, sess, "BEGIN", inboxSchema)
		return err
	})
	if err != nil {
		return err
	}
	_ = sess.rollback(ctx)
	if found == empty {
		return s.foreign("holds no tables")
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
	findings, err := s.damage(ctx)
	for _, look := range []func(*tx) ([]string, error){(*tx).missing, (*tx).orphans, func(t *tx) ([]string, error) { return inbox.Miscounts(t) }} {
		if err != nil || len(findings) > 0 {
			break
		}
		findings, err = s.find(ctx, look)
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
		Remedy: anotherBackup,
	}
}

// discard deletes a staged copy with all its files.
func (s *Store) discard() error {
	err := s.Close()
	for _, suffix := range []string{"-wal", "-shm", "-journal"} {
		os.Remove(s.path + suffix)
	}
	s.part.Discard()
	for _, name := range beginningWith(s.path + ".old-0.1.2") { // a conversion has left a copy of the copy
		os.Remove(name)
	}
	return err
}

// beginningWith returns the files whose paths begin with a text.
func beginningWith(prefix string) (paths []string) {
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
	staged, err := s.sibling(path)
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

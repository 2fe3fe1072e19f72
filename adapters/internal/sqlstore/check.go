package sqlstore

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/inbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/outbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Check implements [storage.Store]. Unsafe permissions of the files or their folder are not damage,
// so they are reported through [Options.Warn] and not as findings (STO-2).
//
// Check runs several checks in turn. Damage that one check has found can make a later check fail.
// That failure is ignored, so that the findings are still returned (STO-5). The first checks read a
// database of an earlier release as it is, because damage can keep it from being migrated.
func (s *Store) Check(ctx context.Context) ([]string, error) {
	findings, err := s.findDamage(ctx)
	if err != nil {
		return nil, err
	}

	type step struct {
		purpose txPurpose
		check   func(*tx) ([]string, error)
	}
	steps := []step{{inspecting(), (*tx).findMissingObjects}, {inspecting(), (*tx).findOrphans}}
	for _, check := range inbox.Checks() {
		steps = append(steps, step{reading(), func(t *tx) ([]string, error) { return check(t) }})
	}
	for _, check := range outbox.Checks() {
		steps = append(steps, step{reading().of(schema.Outbox), func(t *tx) ([]string, error) { return check(t) }})
	}

	for _, step := range steps {
		found, err := s.runCheck(ctx, step.purpose, step.check)
		code := domain.CodeOf(err)
		causedByKnownDamage := len(findings) > 0 && (code == domain.Corrupt || code == domain.Internal)
		if err != nil && !causedByKnownDamage {
			return nil, err
		}
		findings = append(findings, found...)
	}
	return findings, nil
}

// maxFindings limits the findings that one check reports. A single damaged page can cause a
// hundred.
const maxFindings = 10

// runCheck runs one check. Each check gets its own transaction, because a transaction is unusable
// after its first error.
func (s *Store) runCheck(ctx context.Context, p txPurpose, check func(*tx) ([]string, error)) (found []string, err error) {
	err = s.view(ctx, p, func(t *tx) (err error) {
		if t.conn != nil {
			defer s.beginLongRead()()
			found, err = check(t)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if more := len(found) - maxFindings; more > 0 {
		found = append(found[:maxFindings], fmt.Sprintf("there are at least %d more problems like these", more))
	}
	return found, nil
}

// warnOfEnvironment warns of unsafe permissions, a disk that is nearly full, a FUSE file system, and a folder
// that a container shares with its host.
func (s *Store) warnOfEnvironment() {
	folder := filepath.Dir(s.path)
	s.warnOfFolderMode(folder)
	switch kind, suits := fileSystemOf(folder); {
	case suits == fsUnknown:
		text := fmt.Sprintf("%s is on a FUSE file system (%s), where SQLite's locks may not work", win.Quote(s.path), kind)
		s.opts.warn(warning{Shared: true, Text: text, Remedy: "move it to a local disk, or let all programs reach it through this one mount"})
	case suits == fsLockless && s.opts.ContainerOnly:
		text := fmt.Sprintf("%s is on a file system that shares no locks with the host (%s), and container_only is set", win.Quote(s.path), kind)
		s.opts.warn(warning{Shared: true, Text: text, Remedy: "use it from the container only"})
	}
	if platform.LacksRoom(folder, lowSpaceBytes) {
		s.opts.warn(warning{DiskFull: true, Text: fmt.Sprintf("the disk of %s is full", win.Quote(s.path)), Remedy: "free some space"})
	}

	private := fileMode
	if info, err := os.Stat(folder); err == nil && info.Mode()&fs.ModeSetgid != 0 {
		private |= 0o060 // the folder is meant to be shared with its group
	}
	for _, path := range []string{s.path, s.path + "-wal", s.path + "-shm"} {
		info, err := os.Stat(path)
		if err == nil && win.Shared(info.Mode()&^private) {
			text := fmt.Sprintf("the file %s has mode %04o, which gives other users access to your items", win.Quote(path), info.Mode().Perm())
			chmod := fmt.Sprintf("chmod %04o", private)
			s.opts.warn(warning{Mode: info.Mode(), Text: text, Remedy: chmod + " makes it private", Fix: chmod, Path: path})
			return // the other files get their mode from the database
		}
	}
}

// warnOfFolderMode warns if others can access the database's folder. A folder with the sticky bit,
// such as /tmp, is accepted: it is shared on purpose, and only a file's owner can rename or delete
// the file. Access for the group is accepted if the folder has the setgid bit.
func (s *Store) warnOfFolderMode(path string) {
	var othersMask, writeMask fs.FileMode = 0o077, 0o022
	info, err := os.Stat(path)
	if err == nil && info.Mode()&fs.ModeSetgid != 0 {
		othersMask = 0o007
	}
	if err != nil || info.Mode()&fs.ModeSticky != 0 || !win.Shared(info.Mode()&othersMask) {
		return
	}
	danger := "others can see that there is a database"
	if info.Mode().Perm()&othersMask&writeMask != 0 {
		danger = "others could replace the database by a file of theirs"
	}
	text := fmt.Sprintf("the folder %s has mode %04o: %s", win.Quote(path), info.Mode().Perm(), danger)
	s.opts.warn(warning{Mode: info.Mode(), Text: text, Remedy: fmt.Sprintf("a folder of its own with mode %04o is private", folderMode)})
}

// findDamage runs SQLite's quick_check, which also finds values of the wrong type. Some damage
// aborts that check. In that case each table is checked on its own, to name the damaged one.
func (s *Store) findDamage(ctx context.Context) ([]string, error) {
	var tables []string
	findings, err := s.runCheck(ctx, inspecting(), func(t *tx) ([]string, error) {
		s.warnOfEnvironment()
		tables = t.ownTables()
		return t.quickCheck("")
	})
	if domain.CodeOf(err) != domain.Corrupt {
		return findings, err
	}

	unreadable := 0
	for _, table := range tables {
		found, tableErr := s.runCheck(ctx, inspecting(), func(t *tx) ([]string, error) { return t.quickCheck("(" + table + ")") })
		switch domain.CodeOf(tableErr) {
		case domain.Corrupt:
			unreadable++
			findings = append(findings, fmt.Sprintf("the file is damaged: the table %s cannot be read", table))
		case domain.Deadline, domain.Busy:
			return nil, tableErr
		}
		findings = append(findings, found...)
	}
	if unreadable == len(tables) || len(findings) == 0 {
		return nil, err // the damage cannot be attributed to particular tables
	}
	return findings, nil
}

// quickCheck runs PRAGMA quick_check. table is a table name in parentheses, or "" for all tables. A
// result row can contain several lines; those that start with *** only name the database, and are
// dropped.
func (t *tx) quickCheck(table string) ([]string, error) {
	var rows []string
	if err := t.Select(&rows, "PRAGMA quick_check"+table); err != nil {
		return nil, err
	}
	if len(rows) == 1 && rows[0] == "ok" {
		return nil, nil
	}
	var findings []string
	for _, row := range rows {
		for line := range strings.Lines(row) {
			line = strings.TrimSpace(line)
			if line != "" && !strings.HasPrefix(line, "***") {
				findings = append(findings, "the file is damaged: "+line)
			}
		}
	}
	return findings, nil
}

// findMissingObjects reports the tables, indexes and triggers that the database lacks.
func (t *tx) findMissingObjects() (findings []string, err error) {
	missing, err := t.missingObjects()
	for _, object := range missing {
		findings = append(findings, describeMissing(object))
	}
	return findings, err
}

func describeMissing(object schema.Object) string {
	return fmt.Sprintf("the %s %s is missing", object.Kind, object.Name)
}

// findOrphans reports rows that violate a foreign key.
func (t *tx) findOrphans() (findings []string, err error) {
	if t.version == schemaVersion012 { // its conversion skips such rows
		return nil, nil
	}
	var rows []struct{ Table, Parent string }
	err = t.Select(&rows, `SELECT "table", parent FROM pragma_foreign_key_check`)
	for _, row := range rows {
		findings = append(findings, fmt.Sprintf("a row of table %s refers to a missing row of table %s", row.Table, row.Parent))
	}
	return findings, err
}

package sqlstore

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/inbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/outbox"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Check implements [storage.Store]. If others can read the folder or a file, that is
// not damage, and goes to Warn (STO-2). Only the folder of the file itself is checked.
// If a check fails because of damage that was already found, it is skipped, so that the
// damage is reported (STO-5).
func (s *Store) Check(ctx context.Context) ([]string, error) {
	findings, err := s.findDamage(ctx)
	if err != nil {
		return nil, err
	}
	checks := []func(*tx) ([]string, error){(*tx).findMissingObjects, (*tx).findOrphans}
	for _, check := range inbox.Checks() {
		checks = append(checks, func(t *tx) ([]string, error) { return check(t) })
	}
	for _, check := range outbox.Checks() {
		checks = append(checks, func(t *tx) ([]string, error) {
			if t.schema < outboxSchema {
				return nil, nil
			}
			return check(t)
		})
	}
	for _, check := range checks {
		found, err := s.runCheck(ctx, check)
		code := domain.CodeOf(err)
		if explained := len(findings) > 0 && (code == domain.Corrupt || code == domain.Internal); err != nil && !explained {
			return nil, err
		}
		findings = append(findings, found...)
	}
	return findings, nil
}

// maxFindings is how many problems of one kind are described. One damaged page can cause a
// hundred.
const maxFindings = 10

// runCheck runs one check in its own transaction. The first failure ends it.
func (s *Store) runCheck(ctx context.Context, check func(*tx) ([]string, error)) (found []string, err error) {
	err = s.view(ctx, inboxSchema, func(t *tx) (err error) {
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

func (s *Store) warnOfEnvironment() {
	folder := filepath.Dir(s.path)
	s.warnOfFolderMode(folder)
	if kind := platform.FileSystem(folder); s.opts.ContainerOnly && classifyFS(kind) == fsLockless {
		text := fmt.Sprintf("%s is on a file system of Docker Desktop (%s), and container_only is set", win.Quote(s.path), kind)
		s.opts.warn(warning{Shared: true, Text: text, Remedy: "use it from the container only"})
	}
	if platform.DiskFull(folder) {
		s.opts.warn(warning{DiskFull: true, Text: fmt.Sprintf("the disk of %s is full", win.Quote(s.path)), Remedy: "free some space"})
	}
	private := fileMode
	if info, err := os.Stat(folder); err == nil && info.Mode()&fs.ModeSetgid != 0 {
		private |= 0o060
	}
	for _, path := range []string{s.path, s.path + "-wal", s.path + "-shm"} {
		info, err := os.Stat(path)
		if err == nil && win.Shared(info.Mode()&^private) {
			text := fmt.Sprintf("the file %s has mode %04o, which lets others at your items", win.Quote(path), info.Mode().Perm())
			chmod := fmt.Sprintf("chmod %04o", private)
			s.opts.warn(warning{Mode: info.Mode(), Text: text, Remedy: chmod + " makes it private", Fix: chmod, Path: path})
			return // the other files get their mode from the database
		}
	}
}

// warnOfFolderMode warns if others can use the database's folder. It does not warn of a
// folder with the sticky bit, such as /tmp: it is shared on purpose, and only the owner
// of a file can rename or delete it. It does not warn of a group either, if the folder
// passes it on to new files.
func (s *Store) warnOfFolderMode(path string) {
	var others, write fs.FileMode = 0o077, 0o022
	info, err := os.Stat(path)
	if err == nil && info.Mode()&fs.ModeSetgid != 0 {
		others = 0o007
	}
	if err != nil || info.Mode()&fs.ModeSticky != 0 || !win.Shared(info.Mode()&others) {
		return
	}
	danger := "others can see that there is a database"
	if info.Mode().Perm()&others&write != 0 {
		danger = "others could replace the database by a file of theirs"
	}
	text := fmt.Sprintf("the folder %s has mode %04o: %s", win.Quote(path), info.Mode().Perm(), danger)
	s.opts.warn(warning{Mode: info.Mode(), Text: text, Remedy: fmt.Sprintf("a folder of its own with mode %04o is private", folderMode)})
}

// findDamage uses SQLite's own check, which also finds values of a wrong type. Some damage
// stops the whole check. Then each table is checked alone, to name the damaged one.
func (s *Store) findDamage(ctx context.Context) ([]string, error) {
	var tables []string
	findings, err := s.runCheck(ctx, func(t *tx) ([]string, error) {
		s.warnOfEnvironment()
		tables = t.expectedNames("TABLE")
		return t.quickCheck("")
	})
	if domain.CodeOf(err) != domain.Corrupt {
		return findings, err
	}
	unreadable := 0
	for _, table := range tables {
		found, tableErr := s.runCheck(ctx, func(t *tx) ([]string, error) { return t.quickCheck("(" + table + ")") })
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
		return nil, err // no single table has the damage
	}
	return findings, nil
}

// quickCheck lets SQLite check all tables, or one, in brackets. The result can have
// several lines in one row, which begin with the name of the database in SQLite.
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
			if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "***") {
				findings = append(findings, "the file is damaged: "+line)
			}
		}
	}
	return findings, nil
}

// expectedNames returns the names of all tables or indexes in the schema. Kind is TABLE or
// INDEX.
func (t *tx) expectedNames(kind string) (names []string) {
	for _, m := range migrations() {
		if m.version > t.schema {
			break
		}
		for _, words := range regexp.MustCompile(`CREATE `+kind+` (\w+)`).FindAllStringSubmatch(m.sql, -1) {
			names = append(names, words[1])
		}
	}
	return names
}

// findMissingObjects returns the tables and indexes that the database lacks.
func (t *tx) findMissingObjects() ([]string, error) {
	var names []string
	if err := t.Select(&names, "SELECT name FROM sqlite_schema"); err != nil {
		return nil, err
	}
	var findings []string
	for _, kind := range []string{"TABLE", "INDEX"} {
		for _, name := range t.expectedNames(kind) {
			if !slices.Contains(names, name) {
				findings = append(findings, fmt.Sprintf("the %s %s is missing", strings.ToLower(kind), name))
			}
		}
	}
	return findings, nil
}

// findOrphans finds rows that refer to a missing row.
func (t *tx) findOrphans() (findings []string, err error) {
	var rows []struct{ Table, Parent string }
	err = t.Select(&rows, `SELECT "table", parent FROM pragma_foreign_key_check`)
	for _, row := range rows {
		findings = append(findings, fmt.Sprintf("a row of table %s refers to a missing row of table %s", row.Table, row.Parent))
	}
	return findings, err
}

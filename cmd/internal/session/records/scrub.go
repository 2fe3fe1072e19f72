package records

import (
	"os"
	"slices"
	"strings"
	"time"
)

// Release 1d0d1505 stored the whole command line of a push that ran in the background, and a command
// line can hold a token. Its waiters may go on writing such records after an upgrade.

// commandLineField begins the lines of a record that hold a command line.
const commandLineField = "pending "

// Scrub removes the command lines that an earlier release has stored, which may hold tokens, from
// the records of closed sessions and past conversations. It reads only the records that were
// written since its last run. The caller must hold the store's lock.
func (r *Store) Scrub() {
	since, began := modTime(r.file(scrubbedFile)), time.Now()
	for _, folder := range []string{closedFolder, pastFolder} {
		if modTime(r.path(folder, "")).Before(since) {
			continue
		}
		entries, _ := os.ReadDir(r.path(folder, "")) // without the folder there are none
		for _, entry := range entries {
			path := r.path(folder, entry.Name())
			if written := modTime(path); !written.Before(since) && r.scrubFile(path, written) != nil {
				return // the next call tries again
			}
		}
	}
	if r.replace(r.file(scrubbedFile), nil) == nil {
		_ = os.Chtimes(r.file(scrubbedFile), time.Time{}, began.Add(-2*time.Second)) // some disks round their times
	}
}

// scrubFile removes the command lines from one record. It preserves the modification time, from
// which the record's age is counted.
func (r *Store) scrubFile(path string, written time.Time) error {
	text := readText(path)
	if !strings.Contains(text, "\n"+commandLineField) {
		return nil
	}
	lines := slices.DeleteFunc(strings.SplitAfter(text, "\n"), func(line string) bool { return strings.HasPrefix(line, commandLineField) })
	if err := r.replace(path, []byte(strings.Join(lines, ""))); err != nil {
		return err
	}
	return os.Chtimes(path, time.Time{}, written)
}

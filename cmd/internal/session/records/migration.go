package records

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// MigrationLog returns the log of the background process that migrates the database.
func (r *Store) MigrationLog() StartLog { return StartLog(r.file(migrationFile + logSuffix)) }

// ClaimMigrationReminder reports whether the caller may tell the user that the database is not migrated. It says yes at
// most once in an interval, however many processes ask.
func (r *Store) ClaimMigrationReminder(ctx context.Context, interval time.Duration) bool {
	return r.claimOncePer(ctx, migrationReminderFile, interval)
}

// SaveMigrationNote keeps the note about a migration that no person has seen. It does not take the store's lock, because
// a session's registration, which holds that, may be what migrates the database.
func (r *Store) SaveMigrationNote(note string) error {
	if !filepath.IsAbs(r.folder) {
		return fs.ErrNotExist // there is no home folder
	}
	if err := os.MkdirAll(r.folder, 0o700); err != nil {
		return err
	}
	return os.WriteFile(r.file(migrationNoteFile), []byte(note), 0o600)
}

// TakeMigrationNote returns the saved note and removes it. It returns "" if there is none.
func (r *Store) TakeMigrationNote() string {
	note, err := os.ReadFile(r.file(migrationNoteFile))
	if err != nil || remove(r.file(migrationNoteFile)) != nil {
		return ""
	}
	return string(note)
}

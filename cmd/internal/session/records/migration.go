package records

import (
	"context"
	"os"
	"time"
)

// MigrationLog returns the log of the background process that migrates the database.
func (r *Store) MigrationLog() StartLog { return StartLog(r.file(migrationFile + logSuffix)) }

// ClaimMigrationReminder reports whether the caller may tell the user that the database is not migrated. It says yes at
// most once in an interval, however many processes ask.
func (r *Store) ClaimMigrationReminder(ctx context.Context, interval time.Duration) bool {
	return r.claimOncePer(ctx, migrationReminderFile, interval)
}

// SaveMigrationNote keeps the note about a migration that no person has seen. It keeps nothing for a database that no
// session has used.
func (r *Store) SaveMigrationNote(note string) {
	if r.Used() {
		_ = os.WriteFile(r.file(migrationNoteFile), []byte(note), 0o600) // the migration has succeeded all the same
	}
}

// TakeMigrationNote returns the saved note and removes it. It returns "" if there is none.
func (r *Store) TakeMigrationNote() string {
	note, err := os.ReadFile(r.file(migrationNoteFile))
	if err != nil || remove(r.file(migrationNoteFile)) != nil {
		return ""
	}
	return string(note)
}

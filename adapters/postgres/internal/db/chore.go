package db

import "context"

// ChoreLock returns the name of the lock that a transaction holds in shared mode while it does a chore, or an empty
// string if there is no chore.
func ChoreLock(chore string) string {
	if chore == "" {
		return ""
	}
	return "chore " + chore
}

// IsChoreTaken implements [storage.Shortcuts.IsChoreTaken]. It tries to take the chore's lock for the duration of one
// statement.
func (db *DB) IsChoreTaken(ctx context.Context, chore string) (bool, error) {
	rows, err := db.runAlone(ctx, "SELECT NOT pg_try_advisory_xact_lock("+db.LockKey(ChoreLock(chore))+")", 0)
	if err != nil {
		return false, db.describeError(ctx, "read", err)
	}
	return rows[0].isTrue(0), nil
}

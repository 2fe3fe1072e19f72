package session

import "time"

// MigrationReminderInterval is the least time between two hooks that say why the database cannot be migrated.
const MigrationReminderInterval = 15 * time.Minute

const (
	maxMigrationBytes       = 64 << 20
	migrationBytesPerSecond = 8 << 20 // far below a disk's speed, so that an attempt that keeps failing wastes little
)

// MaxMigrationBytes returns the size of the largest database file that a pull with a time limit migrates by itself
// (HOOK-10.1). It is at least 1.
func MaxMigrationBytes(limit time.Duration) int64 {
	return max(1, int64(min(limit.Seconds()*migrationBytesPerSecond, maxMigrationBytes)))
}

// MigrationObstacle returns why the background processes that s describes have not migrated the database. It returns ""
// if there was none yet, or if the last one may still succeed (HOOK-10.3).
func (s Starts) MigrationObstacle() string {
	switch {
	case s.LastWords != "":
		return s.LastWords
	case s.recentCount() >= MaxFailedStarts:
		return "it has not finished in the background"
	}
	return ""
}

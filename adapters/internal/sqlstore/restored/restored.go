// Package restored decides where the ids of an SQLite database continue after a restore (CARE-3.3).
package restored

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// minSkip is the number of ids that are skipped however recent the backup is. It covers bursts.
const minSkip = 10_000_000

// Backup describes the content that is restored.
type Backup struct {
	Last inbox.Last
	Age  time.Duration // negative if a clock was wrong
}

// Replaced describes the database that a backup replaces. The zero value is one that was lost.
type Replaced struct {
	Last inbox.Last
	// SharesItem reports that it has an item of the backup. High ids alone prove nothing, because a
	// database that was created after the loss soon has those too.
	SharesItem bool
}

// LastIDs returns the ids above which new ones continue.
//
// Only the database from which the backup was made knows the ids that were given since. Without it,
// LastIDs skips minSkip ids, and one more for each millisecond of the backup's age. So a second restore
// of the same backup also passes the ids of the first. Counting from the backup, and not from 1970,
// keeps ids short enough to type.
func LastIDs(backup Backup, replaced Replaced) inbox.Last {
	var skip int64
	knowsLastIDs := replaced.SharesItem && replaced.Last.Item >= backup.Last.Item
	if !knowsLastIDs {
		skip = minSkip + max(backup.Age.Milliseconds(), 0)
	}
	return inbox.Last{
		Item:      max(backup.Last.Item+skip, replaced.Last.Item),
		Pull:      max(backup.Last.Pull+skip, replaced.Last.Pull),
		Scheduled: max(backup.Last.Scheduled+skip, replaced.Last.Scheduled),
	}
}

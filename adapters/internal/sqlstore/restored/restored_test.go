package restored

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: CARE-3.3, CARE-3.9
func TestIDsSkipUnlessTheReplacedDatabaseKnowsThem(t *testing.T) {
	ahead := func(n int64) inbox.Last { return inbox.Last{Item: 40 + n, Pull: 20 + n, Scheduled: 3 + n} }
	for _, c := range []struct {
		name     string
		age      time.Duration
		replaced Replaced
		want     inbox.Last
	}{
		{"the original, unchanged", time.Hour, Replaced{ahead(0), true}, ahead(0)},
		{"the original, used since", time.Hour, Replaced{ahead(5), true}, ahead(5)},
		{"an older copy", 0, Replaced{ahead(-1), true}, ahead(10_000_000)},
		{"a new database with higher ids", 0, Replaced{ahead(5), false}, ahead(10_000_000)},
		{"another database beyond the skip", 0, Replaced{ahead(30_000_000), false}, ahead(30_000_000)},
		{"none, after a day", 24 * time.Hour, Replaced{}, ahead(96_400_000)},
		{"none, with a clock that is behind", -time.Hour, Replaced{}, ahead(10_000_000)},
	} {
		if got := LastIDs(Backup{ahead(0), c.age}, c.replaced); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

// Rules: CARE-3.9
func TestEachRestoreOfOneBackupPassesTheIDsOfTheLast(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var backup Backup
	var given int64
	for range 1000 {
		seconds := 1 + random.Int64N(100_000)
		given += seconds * random.Int64N(1001)
		backup.Age += time.Duration(seconds) * time.Second
		last := LastIDs(backup, Replaced{}).Item
		if last < given {
			t.Fatalf("after %s, ids continue from %d, but %d was given", backup.Age, last, given)
		}
		given = last
	}
}

package adoption_test

import (
	"testing"

	"github.com/tundish-go/tundish/adapters/relay/internal/adoption"
	"github.com/tundish-go/tundish/internal/test/table"
)

type facts struct {
	self    adoption.Identity
	other   adoption.Backlog
	arrival adoption.Arrival
	now     int64
}

func decide(f facts) adoption.Action { return adoption.Decide(f.self, f.other, f.arrival, f.now) }

func lostInbox() facts {
	return facts{
		self: adoption.Identity{ID: "new", FirstPath: "/data/inbox.db", CreatedAt: 1000},
		other: adoption.Backlog{
			Owner: adoption.Identity{ID: "old", FirstPath: "/data/inbox.db", CreatedAt: 500}, OldestAt: 990, NewestAt: 1000, Trace: "a",
		},
		arrival: adoption.Arrival{Trace: "a", IsFirstDatabase: true}, now: 1003,
	}
}

// Rules: LIB-8.5
func TestOnlyTheOlderRowsOfASilentPredecessorAreAdopted(t *testing.T) {
	row := table.Of(t, lostInbox(), decide)
	row("a lost inbox", adoption.Adopt, nil)
	row("another first path", adoption.Warn, func(f *facts) { f.other.Owner.FirstPath = "/data/other.db" })
	row("a row that is newer than the inbox", adoption.Warn, func(f *facts) { f.other.NewestAt = 1001 })
	row("the same, in a restored backup", adoption.Adopt, func(f *facts) { f.other.NewestAt, f.other.Owner.CreatedAt = 1001, 1000 })
	row("a sign of life", adoption.Warn, func(f *facts) { f.other.Trace = "b" })
	row("an inbox that has used another database", adoption.Warn, func(f *facts) { f.arrival.IsFirstDatabase = false })
	row("its own former name there", adoption.Adopt, func(f *facts) { f.arrival.IsFirstDatabase, f.other.Owner.ID = false, "new" })
	row("the inbox's own former name", adoption.Adopt, func(f *facts) { f.other.Trace, f.other.Owner.ID = "b", "new" })
}

// Rules: LIB-8.5, LIB-8.9
func TestNeighborsRowsAreNamedOnceTheyStall(t *testing.T) {
	neighbor := lostInbox()
	neighbor.other.OldestAt, neighbor.other.NewestAt, neighbor.other.Trace = 1001, 1001, "b"
	row := table.Of(t, neighbor, decide)
	row("rows on their way", adoption.Leave, nil)
	row("rows that were there first", adoption.Warn, func(f *facts) { f.other.OldestAt = 1000 })
	row("rows that came later in that second", adoption.Leave, func(f *facts) { f.other.OldestAt, f.arrival.Trace = 1000, "" })
	row("just under five minutes", adoption.Leave, func(f *facts) { f.now = 1300 })
	row("five minutes", adoption.Warn, func(f *facts) { f.now = 1301 })
}

// Rules: LIB-8.5
func TestFirstDatabaseIsTheCurrentOneUnlessRowsCameOnlyFromOthers(t *testing.T) {
	row := table.Of(t, []string(nil), func(moved []string) string { return adoption.FirstDatabase("current", moved) })
	row("an inbox that has moved nothing", "current", nil)
	row("rows from another database", "other", func(moved *[]string) { *moved = []string{"other"} })
	row("rows from both", "current", func(moved *[]string) { *moved = []string{"other", "current"} })
}

package polls

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"
)

const (
	now = 1_800_000_000
	day = 24 * 3600
)

func names(branches []Branch) string {
	var all []string
	for _, branch := range branches {
		all = append(all, branch.Name)
	}
	return strings.Join(all, " ")
}

// Rules: WATCH-2.3
func TestOrderPutsActiveBranchesFirst(t *testing.T) {
	active, quiet := Order([]Branch{
		{Name: "just-polled", PushedAt: now - day, LastRound: 9},
		{Name: "checked-out", CheckedOut: true, LastRound: 9},
		{Name: "overdue", PushedAt: now - 9*day, LastRound: 2},
		{Name: "building", PushedAt: now - day, Building: true, LastRound: 9},
		{Name: "never-polled", PushedAt: now - activeAfterPushSeconds},
		{Name: "recent", PushedAt: now - activeAfterPushSeconds + 1, LastRound: 9},
		{Name: "fresh", PushedAt: now - 5, LastRound: 9},
	}, now, 30*time.Second)

	if got, want := names(active), "fresh recent building checked-out"; got != want {
		t.Errorf("the active branches are %q, want %q", got, want)
	}
	if got, want := names(quiet), "never-polled overdue just-polled"; got != want {
		t.Errorf("the quiet branches are %q, want %q", got, want)
	}
}

// Rules: WATCH-2.3
func TestFreshPushLeadsAndNoBranchStarves(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		interval := time.Duration(1+random.IntN(60)) * time.Second
		branches := []Branch{{Name: "0", PushedAt: now}}
		for n := range random.IntN(100) {
			branches = append(branches, Branch{
				Name: strconv.Itoa(n + 1), PushedAt: now - 1 - random.Int64N(3*activeAfterPushSeconds),
				CheckedOut: random.IntN(5) == 0, Building: random.IntN(5) == 0,
			})
		}

		// In the worst case, each round has time for only one quiet branch.
		for round := 1; round <= len(branches); round++ {
			active, quiet := Order(branches, now, interval)
			if active[0].Name != "0" || len(active) > maxActive(interval) || len(active)+len(quiet) != len(branches) {
				t.Fatalf("seed %d: %q are active and %q are quiet", seed, names(active), names(quiet))
			}
			for _, polled := range append(active, quiet[:min(1, len(quiet))]...) {
				index, _ := strconv.Atoi(polled.Name)
				branches[index].LastRound = round
			}
		}

		for _, branch := range branches {
			if branch.LastRound == 0 {
				t.Errorf("seed %d: %+v was never polled", seed, branch)
			}
		}
	}
}

package jobs

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: LIB-3.2
func TestOnlyAWorkersOwnEndedLeaseIsRevived(t *testing.T) {
	own := inbox.Lease{Owner: "worker", Attempts: 1, Granted: 100, Until: 160}
	row := table.Of(t, own, func(stored inbox.Lease) int64 { return Revived(stored, own, 60, 1000).Until })
	row("nobody has touched it", 1060, nil)
	row("it is in effect", 1001, func(l *inbox.Lease) { l.Until = 1001 })
	row("it is parked", 160, func(l *inbox.Lease) { l.Parked = true })
	row("another worker has had it", 160, func(l *inbox.Lease) { l.Attempts = 2 })
}

// Rules: LIB-3.3
func TestMachineHasSleptIfOnlyItsWallClockWentOn(t *testing.T) {
	for byWallClock, want := range map[time.Duration]bool{-time.Hour: false, time.Minute: false, 61 * time.Second: false, 62 * time.Second: true} {
		if got := HasSlept(byWallClock, time.Minute); got != want {
			t.Errorf("%v beside a minute: got %t", byWallClock, got)
		}
	}
}

// Rules: LIB-3.2
func TestTimeToRenewIsShort(t *testing.T) {
	for left, want := range map[time.Duration]time.Duration{2 * time.Second: time.Second, time.Hour: 5 * time.Second} {
		if got := TimeToRenew(left); got != want {
			t.Errorf("with %v left: got %v", left, got)
		}
	}
}

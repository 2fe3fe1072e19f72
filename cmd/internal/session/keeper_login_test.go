package session

import (
	"testing"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// The prompt that has started a waiter has just offered the same login.
// Rules: HEAL-2.3
func TestOnlyAnOlderWaiterOffersItsLoginToThePoller(t *testing.T) {
	for age, want := range map[time.Duration]bool{0: false, 2 * rules.StuckAfter: true} {
		d := newDesk(t)
		w := d.listening(d.served("app"))
		d.write(d.Records.PollerFiles().Retired, "")
		keeper := d.NewKeeper(Launch{Program: "true", NotifyCommand: func() []string { return nil }}, PartWaiter)
		keeper.began = keeper.began.Add(-age)
		if keeper.Tend(t.Context(), w.record()); keeper.offeredLogin != want {
			t.Errorf("a waiter that has run for %v has offered its login: %t", age, keeper.offeredLogin)
		}
	}
}

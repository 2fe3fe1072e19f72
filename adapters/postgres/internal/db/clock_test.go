package db

import (
	"testing"
	"testing/synctest"

	"github.com/tundish-go/tundish/ports"
)

// Rules: PG-5.1
func TestLateAnswerDoesNotSetTheClockBackUnderTheLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const late, begun = 1_900_000, 2_100_000
		db := &DB{clock: ports.NewServerClock()}
		shows := func(when string, want int64) {
			t.Helper()
			if got := db.clock.Now().UnixMicro(); got != want {
				t.Errorf("%s, the clock shows %d, want %d", when, got, want)
			}
		}

		db.setClock(late)
		releaseFirst := db.holdClock(begun - 1)
		shows("at the start of a transaction", begun-1)

		release := db.holdClock(begun)
		releaseFirst()
		db.setClock(late)
		shows("during the next one", begun)

		release()
		db.setClock(late)
		shows("after the server's clock was set back", late)
	})
}

package retention_test

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/retention"
)

const day = 24 * 60 * 60

// Rules: RET-6.1
func TestOnlyDeadLettersOfTheLastWeekAreSpared(t *testing.T) {
	for _, c := range []struct {
		parked bool
		age    int64
		want   bool
	}{{true, 0, true}, {true, 7 * day, true}, {true, 7*day + 1, false}, {false, 0, false}} {
		if got := retention.Spares(inbox.Lease{Parked: c.parked, Until: 1000}, 1000+c.age); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestSparedHoldsForADay(t *testing.T) {
	s := retention.Spared{Through: 9, Count: 3, Since: 1000}
	for now, want := range map[int64]retention.Spared{999: {Since: 999}, 1000: s, 999 + day: s, 1000 + day: {Since: 1000 + day}} {
		if got := s.At(now); got != want {
			t.Errorf("at %d: got %+v, want %+v", now, got, want)
		}
	}
}

// Rules: RET-7.1
func TestCeilingIsTwoPercentAboveWhatMustStay(t *testing.T) {
	for left, want := range map[int64]int64{0: 10_200, 9000: 10_200, 10_000: 10_200, 50_000: 50_200} {
		if got := retention.Ceiling(left); got != want {
			t.Errorf("Ceiling(%d) = %d, want %d", left, got, want)
		}
	}
}

// Rules: RET-7.1
func TestPublisherRunsForAMinuteAfterItsCommit(t *testing.T) {
	for now, want := range map[int64]bool{999: false, 1000: true, 1060: true, 1061: false} {
		if got := retention.Running(1000, now); got != want {
			t.Errorf("at %d: got %t", now, got)
		}
	}
}

package periodic

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
)

func every(d time.Duration) Schedule { return func(t time.Time) time.Time { return t.Add(d) } }

// at is a schedule with runs at the given seconds, and none after them.
func at(seconds ...int64) Schedule {
	return func(t time.Time) time.Time {
		for _, second := range seconds {
			if second > t.Unix() {
				return time.Unix(second, 0)
			}
		}
		return time.Time{}
	}
}

// Rules: LIB-12.1, LIB-12.2, LIB-12.3, LIB-12.4
func TestNext(t *testing.T) {
	interval, fixed := every(100*time.Second), at(1000, 1100, 1200, 1300)
	for _, row := range []struct {
		name     string
		schedule Schedule
		stored   Progress
		now      int64
		want     Progress
		isDue    bool
	}{
		{"the first call only plans", interval, Progress{}, 950, Progress{1050, 0}, false},
		{"a restart keeps the interval", interval, Progress{1050, 0}, 1049, Progress{1050, 0}, false},
		{"on time", interval, Progress{1050, 0}, 1050, Progress{1150, 1050}, true},
		{"a delay does not shift the interval", interval, Progress{1050, 0}, 1149, Progress{1150, 1149}, true},
		{"the next run was just missed too", interval, Progress{1050, 0}, 1150, Progress{1250, 1150}, true},
		{"an outage", fixed, Progress{1000, 0}, 1250, Progress{1300, 1250}, true},
		{"changed to an earlier time", fixed, Progress{9000, 0}, 1050, Progress{1100, 0}, false},
		{"changed to a later time", fixed, Progress{1060, 0}, 1050, Progress{1060, 0}, false},
		{"changed to no time", at(), Progress{1060, 0}, 1050, Progress{1060, 0}, false},
		{"a clock that is a minute behind", fixed, Progress{1200, 1100}, 1040, Progress{1200, 1100}, false},
		{"a clock that was further ahead", fixed, Progress{1200, 1100}, 1039, Progress{1100, 1100}, false},
		{"the last run", fixed, Progress{1300, 1200}, 1300, Progress{0, 1300}, true},
		{"after the last run", fixed, Progress{0, 1300}, 1400, Progress{0, 1300}, false},
		{"less than a second", every(time.Nanosecond), Progress{}, 7, Progress{8, 0}, false},
	} {
		got, isDue, err := row.schedule.Next(row.stored, row.now)
		if got != row.want || isDue != row.isDue || err != nil {
			t.Errorf("%s: got %+v, %t, %v", row.name, got, isDue, err)
		}
	}
}

// Rules: LIB-12.4
func TestScheduleMustAdvance(t *testing.T) {
	for _, stored := range []Progress{{}, {Due: 5}} {
		if _, _, err := every(0).Next(stored, 7); domain.CodeOf(err) != domain.Invalid {
			t.Errorf("%+v: %v", stored, err)
		}
	}
}

package periodic

import (
	"testing"
	"time"
	_ "time/tzdata"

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
		got, err := row.schedule.Next(row.stored, row.now)
		if got != (Plan{Progress: row.want, IsDue: row.isDue}) || err != nil {
			t.Errorf("%s: got %+v, %v", row.name, got, err)
		}
	}
}

// Rules: LIB-12.4
func TestScheduleMustAdvance(t *testing.T) {
	for _, stored := range []Progress{{}, {Due: 5}} {
		if _, err := every(0).Next(stored, 7); domain.CodeOf(err) != domain.Invalid {
			t.Errorf("%+v: %v", stored, err)
		}
	}
}

// stuckUntil gives no later run for the times before a second, and then follows s.
func stuckUntil(second int64, s Schedule) Schedule {
	return func(t time.Time) time.Time {
		if t.Unix() < second {
			return t
		}
		return s(t)
	}
}

// Rules: LIB-12.4
func TestStalledScheduleIsAskedAboutLaterTimes(t *testing.T) {
	const day = 24 * 60 * 60
	for name, row := range map[string]struct {
		schedule Schedule
		stored   Progress
		now      int64
		want     Plan // zero for an error
	}{
		"at the first call":    {stuckUntil(1001, at(1100)), Progress{}, 1000, Plan{Progress{1100, 0}, false, 1000}},
		"at a run":             {stuckUntil(1001, at(1100)), Progress{Due: 1000}, 1000, Plan{Progress{1100, 1000}, true, 1000}},
		"stuck for days":       {stuckUntil(1001, every(time.Hour)), Progress{Due: 1000}, 9 * day, Plan{Progress{9*day + 3600, 9 * day}, true, 1000}},
		"for a whole day":      {stuckUntil(1000+day, at(2*day)), Progress{}, 1000, Plan{Progress{2 * day, 0}, false, 1000}},
		"for more than a day":  {stuckUntil(1001+day, at(2*day)), Progress{}, 1000, Plan{}},
		"and then it is ended": {stuckUntil(1001, at()), Progress{Due: 1000}, 1000, Plan{Progress{0, 1000}, true, 1000}},
	} {
		if got, err := row.schedule.Next(row.stored, row.now); got != row.want || (err != nil) != (row.want == Plan{}) {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

// Rules: LIB-12.4
func TestSchedulesByTheWallClockLastThroughAYear(t *testing.T) {
	for _, name := range []string{"America/New_York", "Europe/Berlin", "America/Santiago", "Australia/Lord_Howe"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, minutes := range []int{15, 60} {
			schedule := Schedule(func(t time.Time) time.Time {
				t = t.In(zone)
				return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), (t.Minute()/minutes+1)*minutes, 0, 0, zone)
			})
			start := time.Date(2027, 1, 1, 0, 0, 0, 0, zone)
			for p := (Progress{Due: start.Unix()}); p.Due < start.AddDate(1, 0, 0).Unix(); {
				plan, err := schedule.Next(p, p.Due)
				if gap := plan.Due - p.Due; err != nil || gap <= 0 || gap > 2*3600 {
					t.Fatalf("each %d minutes in %s: after %v comes %+v, %v", minutes, name, time.Unix(p.Due, 0).In(zone), plan, err)
				}
				p = plan.Progress
			}
		}
	}
}

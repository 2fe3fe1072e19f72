package localtime

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // for systems without zone files

	"github.com/tundish-go/tundish/domain/inbox"
)

func parserAt(t *testing.T, zoneName string, now int64) Parser {
	t.Helper()
	zone, err := time.LoadLocation(zoneName)
	if err != nil {
		t.Fatal(err)
	}
	return Parser{Zone: zone, Now: func() (int64, error) { return now, nil }}
}

func unix(t *testing.T, text string) int64 {
	t.Helper()
	at, err := inbox.ParseTime(text, nil)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// Rules: IN-3.3, IN-3.4
func TestATimeOfDayIsItsNextOrLastOccurrence(t *testing.T) {
	const india, berlin, newYork = "Asia/Kolkata", "Europe/Berlin", "America/New_York"
	for _, c := range []struct{ name, zone, now, text, last, next string }{
		{"later today", india, "2026-06-01 16:59:59+05:30", "17:00", "2026-05-31 17:00+05:30", "2026-06-01 17:00+05:30"},
		{"this second", india, "2026-06-01 17:00+05:30", "17:00", "2026-06-01 17:00+05:30", "2026-06-02 17:00+05:30"},
		{"another date than in UTC", india, "2027-01-01 00:10+05:30", " 0:05:30", "2027-01-01 00:05:30+05:30", "2027-01-02 00:05:30+05:30"},
		{"a day of 23 hours", berlin, "2026-03-28 18:00+01", "17:00", "2026-03-28 17:00+01", "2026-03-29 17:00+02"},
		{"a day of 25 hours", berlin, "2026-10-24 18:00+02", "17:00", "2026-10-24 17:00+02", "2026-10-25 17:00+01"},
		{"skipped, east of UTC", berlin, "2026-03-28 23:00+01", "2:30", "2026-03-28 02:30+01", "2026-03-29 03:30+02"},
		{"skipped, west of UTC", newYork, "2026-03-07 23:00-05", "02:30", "2026-03-07 02:30-05", "2026-03-08 03:30-04"},
		{"skipped at midnight", "America/Santiago", "2026-09-05 23:00-04", "00:00", "2026-09-05 00:00-04", "2026-09-06 01:00-03"},
		{"before a repeated time", berlin, "2026-10-25 01:00+02", "02:30", "2026-10-24 02:30+02", "2026-10-25 02:30+02"},
		{"between the two", newYork, "2026-11-01 01:45-04", "01:30", "2026-11-01 01:30-04", "2026-11-01 01:30-05"},
		{"after both", berlin, "2026-10-25 02:45+01", "02:30", "2026-10-25 02:30+01", "2026-10-26 02:30+01"},
		{"a skipped day", "Pacific/Apia", "2011-12-29 18:00-10", "17:00", "2011-12-29 17:00-10", "2011-12-31 17:00+14"},
	} {
		now := unix(t, c.now)
		p := parserAt(t, c.zone, now)
		if next, err := p.Release(c.text); err != nil || next != unix(t, c.next) {
			t.Errorf("%s: the next is %s, %v", c.name, time.Unix(next, 0).In(p.Zone), err)
		}
		if last, err := Past(c.text, now, p.Zone); err != nil || last != unix(t, c.last) {
			t.Errorf("%s: the last is %s, %v", c.name, time.Unix(last, 0).In(p.Zone), err)
		}
	}
}

// Rules: IN-3.3
func TestTheTimeThatAClockWillShowIsReachedNoLater(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{"UTC", "Europe/Dublin", "America/Havana", "Australia/Lord_Howe", "Pacific/Kiritimati", "Pacific/Pago_Pago"} {
		zone := parserAt(t, name, 0).Zone
		for range 5000 {
			now := random.Int64N(2_000_000_000)
			later := time.Unix(now+1+random.Int64N(2*secondsPerDay), 0).In(zone)
			clock, _ := parseTimeOfDay(later.Format(time.TimeOnly))
			if before, after := clock.around(now, zone); before > now || after <= now || after > later.Unix() {
				t.Fatalf("in %s at @%d, the time of %s lies at @%d and @%d", name, now, later, before, after)
			}
		}
	}
}

// Rules: IN-3.3
func TestAnExpiryAtATimeOfDayFollowsTheRelease(t *testing.T) {
	const hour = 3600
	p := parserAt(t, "UTC", 17*hour+1800)
	for release, want := range map[inbox.When]int64{
		{}: 18 * hour, {At: 5}: 18 * hour, {In: 60}: 18 * hour, {In: hour}: 42 * hour, {At: 41 * hour}: 42 * hour,
	} {
		if got, err := p.Expiry("18:00", release); err != nil || got != (inbox.When{At: want}) {
			t.Errorf("after the release %+v, it is %+v, %v", release, got, err)
		}
	}
}

// Rules: IN-3.1
func TestOnlyATimeOfDayNeedsThePresent(t *testing.T) {
	errNoClock := errors.New("no clock")
	p := Parser{Zone: time.FixedZone("", 3600), Now: func() (int64, error) { return 0, errNoClock }}
	if at, err := p.Release("1970-01-02 01:00"); at != secondsPerDay || err != nil {
		t.Errorf("a date gives %d, %v", at, err)
	}
	if when, err := p.Expiry("2h", inbox.When{}); when.In != 7200 || err != nil {
		t.Errorf("a duration gives %+v, %v", when, err)
	}
	_, releaseErr := p.Release("17:00")
	_, expiryErr := p.Expiry("17:00", inbox.When{})
	if !errors.Is(releaseErr, errNoClock) || !errors.Is(expiryErr, errNoClock) {
		t.Errorf("a time of day gives %v and %v", releaseErr, expiryErr)
	}
}

// Rules: IN-3.3
func TestARefusalShowsTheLocalForms(t *testing.T) {
	p := parserAt(t, "UTC", 1000)
	for _, text := range []string{"24:00", "17:60", "17:0", "5:00 PM", "17:00Z", "-1:00", "noon"} {
		_, releaseErr := p.Release(text)
		_, expiryErr := p.Expiry(text, inbox.When{})
		_, pastErr := Past(text, 1000, p.Zone)
		for _, err := range []error{releaseErr, expiryErr, pastErr} {
			if err == nil || !strings.Contains(err.Error(), text) || !strings.Contains(err.Error(), "17:00 or '2026-01-31 09:30'") {
				t.Errorf("%q gives %v", text, err)
			}
		}
	}
}

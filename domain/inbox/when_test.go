package inbox

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// TIME-1, TIME-6: a moment is a duration or a time.
// Rules: MCP-3.4, TIME-6.1
func TestParseWhenReadsADurationOrATime(t *testing.T) {
	for text, want := range map[string]When{
		"90": {In: 90}, "90s": {In: 90}, "1d": {In: 86400}, "36500d": {In: MaxDuration},
		"@1": {At: 1}, "@253402300799": {At: 253402300799}, "@007": {At: 7},
		"1970-01-01T00:00:01Z": {At: 1}, "2026-07-29T09:00:00+02:00": {At: 1785308400}, "9999-12-31T23:59:59Z": {At: 253402300799},
	} {
		got, err := ParseWhen(text, nil)
		if err != nil || got != want {
			t.Errorf("ParseWhen(%q) = %+v, %v, want %+v", text, got, err, want)
		}
		at, err := ParseTime(text, nil)
		if at != want.At || (err == nil) != (want.At != 0) {
			t.Errorf("ParseTime(%q) = %d, %v", text, at, err)
		}
	}
}

// Rules: MCP-3.4, TIME-6.1
func TestParseWhenRefusesBadTimes(t *testing.T) {
	for want, texts := range map[string][]string{
		"is not a time":             {"", "soon!", "noon", "2026-07-29", "2026-07-29T09:00:00", "09:00:00Z", "2026-02-30T00:00:00Z"},
		"is not a Unix time":        {"@", "@-5", "@+5", "@1.5", "@1e3", "@ 1", "@9223372036854775808"},
		"is too far away":           {"@0", "@253402300800", "@9223372036854775807", "1970-01-01T00:00:00Z", "0001-01-01T00:00:00Z"},
		"is zero":                   {"0", "0s"},
		"is longer than 36500 days": {"36501d", strings.Repeat("9", 400)},
		"is not a duration":         {"-5", "1.5h", "in 2h", "s"},
	} {
		for _, text := range texts {
			got, err := ParseWhen(text, nil)
			if got != (When{}) || domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), want) {
				t.Errorf("ParseWhen(%q) = %+v, %v, want …%s…", text, got, err, want)
			}
		}
	}
}

// A time that lies back is a duration with its unit, or a time.
// Rules: VIEW-7.1
func TestParsePastReadsAnAgeOrATime(t *testing.T) {
	for text, want := range map[string]int64{"90s": 910, "1d": 1, "@5": 5, "1970-01-01T00:00:07Z": 7} {
		if got, err := ParsePast(text, 1000, nil); err != nil || got != want {
			t.Errorf("ParsePast(%q) = %d, %v, want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "17", "new", "0s", "@0", "1w"} {
		if _, err := ParsePast(text, 1000, nil); domain.CodeOf(err) != domain.Invalid {
			t.Errorf("ParsePast(%q) gives %v", text, err)
		}
	}
}

// Rules: IN-3.1
func TestTimesAreReadAsPeopleTypeThem(t *testing.T) {
	const midnight, hour = 1780272000, 3600 // 2026-06-01 in UTC
	zone := time.FixedZone("", 2*hour)
	for want, texts := range map[int64][]string{
		midnight - 2*hour: {"2026-06-01", "2026-6-1", " 2026-06-01\r"},
		midnight + 7*hour: {"2026-06-01 09:00", "2026-06-01T09:00:00", "2026-06-01\u00a09:00"},
		midnight + 8*hour: {"2026-06-01 09:00:00+01:00", "2026-06-01T09:00:00+0100", "2026-06-01 09:00:00 +0100", "2026-06-01 09:00:00.25+01"},
		midnight + 9*hour: {"2026-06-01t09:00z", "2026-06-01 09:00:00 UTC", "2026-06-01 09:00:00 +0000 UTC"},
		0:                 {"01/06/2026", "1.6.2026", "26-06-01", "2026-06-31", "2026-06-01 09:00 CST", "2026-06-01 9:00 PM", "2026-06-01-05"},
	} {
		for _, text := range texts {
			at, _ := ParseTime(text, zone)
			past, _ := ParsePast(text, 1, zone)
			when, err := ParseWhen(text, zone)
			if at != want || past != want || when != (When{At: want}) || (err != nil) != (want == 0) {
				t.Errorf("%q gives %d, %d, %+v and %v, want %d", text, at, past, when, err, want)
			}
		}
	}
}

func TestLooksLikeUnixTime(t *testing.T) {
	const now = 1800000000
	for in, want := range map[int64]bool{0: false, 3650 * 86400: false, now - 60: true, now + 3600: true, MaxDuration: false} {
		if got := (When{In: in}).LooksLikeUnixTime(now); got != want {
			t.Errorf("%d seconds: %t, want %t", in, got, want)
		}
	}
}

func FuzzParseWhen(f *testing.F) {
	for _, text := range []string{"1d", "@5", "2026-06-01", "2026-06-01T09:00:00.5+01:00", "2026-06-01 09:00 UTC"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := ParseWhen(text, time.FixedZone("", 3600))
		if (err == nil) != (got.In > 0 || got.At > 0) || got.At > latestTime {
			t.Errorf("%q gives %+v, %v", text, got, err)
		}
		if at, err := time.Parse(time.RFC3339, text); err == nil && at.Unix() > 0 && at.Unix() <= latestTime && got.At != at.Unix() {
			t.Errorf("%q gives %+v, want %d", text, got, at.Unix())
		}
	})
}

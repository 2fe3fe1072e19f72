package inbox

import (
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// When is a time specified by a user: a number of seconds from now, or a fixed time. The zero When means that no time
// was given.
type When struct {
	In int64 // seconds; 0 if At is set
	At int64 // Unix seconds; 0 if In is set
}

// From converts w to Unix seconds, counting In from now. It returns 0 for the zero When.
func (w When) From(now int64) int64 {
	if w.In > 0 {
		return now + w.In
	}
	return w.At
}

// latestTime is the last second of the year 9999.
const latestTime = 253402300799

// LooksLikeUnixTime reports whether the user probably meant w.In as a Unix time. That is assumed if the time would fall
// between one year before now and ten years after now (IN-3).
func (w When) LooksLikeUnixTime(now int64) bool {
	const year = 365 * 86400
	return w.In > max(now-year, 30*year) && w.In < now+10*year
}

// ParseTime parses @SECONDS, or a date such as 2026-01-31 with an optional time of day and offset, and returns Unix
// seconds. A time without an offset is interpreted in zone, or rejected if zone is nil. The time must be after 1970 and
// before the year 10000 (IN-3).
func ParseTime(text string, zone *time.Location) (int64, error) { return parseTime("", text, zone) }

// ParseWhen parses either a duration from now or a time in one of the formats that [ParseTime] accepts.
func ParseWhen(text string, zone *time.Location) (w When, err error) {
	looksLikeDate := strings.Count(text, "-") > 1 || strings.Count(text, ".") > 1 || strings.ContainsAny(text, "@T:/")
	endsLikeDuration := strings.TrimRight(text, "smhd0123456789") != text
	if endsLikeDuration && !looksLikeDate {
		w.In, err = ParseDuration(text)
		return w, err
	}
	w.At, err = parseTime("a duration such as 1d, ", text, zone)
	return w, err
}

// ParsePast parses either a duration before now or a time in one of the formats that [ParseTime] accepts, and returns
// Unix seconds. The duration must have a unit, because a bare number could be an item id.
func ParsePast(text string, now int64, zone *time.Location) (int64, error) {
	if text != "" && strings.ContainsAny(text[len(text)-1:], "smhd") {
		ago, err := ParseDuration(text)
		return max(now-ago, 1), err
	}
	return parseTime("a duration such as 2h for two hours ago, ", text, zone)
}

// parseTime implements ParseTime. alsoValid describes a further form that the caller accepts,
// which the remedy of an error lists first.
func parseTime(alsoValid, text string, zone *time.Location) (int64, error) {
	remedy := "use " + alsoValid + "@SECONDS of Unix time, or a time such as 2026-01-31T09:30:00Z"
	var seconds int64
	if digits, unix := strings.CutPrefix(text, "@"); unix {
		n, err := strconv.ParseInt(digits, 10, 64)
		if err != nil || strings.Trim(digits, "0123456789") != "" {
			return 0, domain.Invalidf(remedy, "%q is not a Unix time", domain.Shorten(text))
		}
		seconds = n
	} else {
		at, ok := parseDate(text, zone)
		if !ok {
			return 0, domain.Invalidf(remedy, "%q is not a time", domain.Shorten(text))
		}
		seconds = at.Unix()
	}

	if seconds < 1 || seconds > latestTime {
		return 0, domain.Invalidf(remedy, "the time %q is too far away", domain.Shorten(text))
	}
	return seconds, nil
}

// parseDate parses RFC 3339 and similar formats, as date, git and SQL print them. It rejects
// ambiguous forms, such as 01/02/2026 or the zone CST.
func parseDate(text string, zone *time.Location) (time.Time, bool) {
	text = strings.ToUpper(strings.Join(strings.Fields(text), " "))
	if rest, utc := strings.CutSuffix(text, " UTC"); utc {
		text, zone = rest, time.UTC
	}
	for _, layout := range []string{"2006-1-2T15:04:05", "2006-1-2 15:04:05", "2006-1-2T15:04", "2006-1-2 15:04"} {
		for _, offset := range []string{"Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " Z07"} {
			if at, err := time.ParseInLocation(layout+offset, text, time.UTC); err == nil {
				return at, true
			}
		}
		if at, ok := parseLocal(layout, text, zone); ok {
			return at, true
		}
	}
	return parseLocal("2006-1-2", text, zone)
}

func parseLocal(layout, text string, zone *time.Location) (time.Time, bool) {
	if zone == nil {
		return time.Time{}, false
	}
	at, err := time.ParseInLocation(layout, text, zone)
	return at, err == nil
}

// Package humanize formats durations, times, counts, paths and JSON for people, and names
// characters that are hard to see.
package humanize

import (
	"fmt"
	"strings"
	"time"
)

// Span formats a number of seconds as people say it, such as "9 minutes". It rounds down.
func Span(seconds int64) string {
	return Count(inUnit(seconds))
}

// Short is Span for a column of a table, such as 9m.
func Short(seconds int64) string {
	n, unit := inUnit(seconds)
	return fmt.Sprint(n, unit[:1])
}

// inUnit converts seconds to the largest unit of which they make at least two.
func inUnit(seconds int64) (n int64, unit string) {
	const minute, hour, day = 60, 3600, 24 * 3600
	switch {
	case seconds >= 2*day:
		return seconds / day, "day"
	case seconds >= 2*hour:
		return seconds / hour, "hour"
	case seconds >= 2*minute:
		return seconds / minute, "minute"
	}
	return seconds, "second"
}

// Count formats a number with a noun that has a regular plural: "1 item", "2 items".
func Count(n int64, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// Distance formats a Unix time relative to now: "in 9 minutes", "9 minutes ago" or "now".
func Distance(at, now int64) string {
	switch {
	case at > now:
		return "in " + Span(at-now)
	case at < now:
		return Span(now-at) + " ago"
	}
	return "now"
}

// Clock formats a Unix time in the time zone of now, such as 10:52. It adds the date if that is not
// today's.
func Clock(at int64, now time.Time) string {
	when := time.Unix(at, 0).In(now.Location())
	switch {
	case when.Format(time.DateOnly) == now.Format(time.DateOnly):
		return when.Format("15:04")
	case when.Year() == now.Year():
		return when.Format("Jan 2 15:04")
	}
	return when.Format("Jan 2 2006 15:04")
}

// Moment is Clock with the time zone and the distance from now, such as "Jan 2 17:00 CET (in 3 hours)".
func Moment(at int64, now time.Time) string {
	zone, _ := time.Unix(at, 0).In(now.Location()).Zone()
	return Clock(at, now) + " " + zone + " (" + Distance(at, now.Unix()) + ")"
}

// Path abbreviates the home folder in a path as ~.
func Path(path, home string) string {
	if rest, ok := strings.CutPrefix(path, home+"/"); ok && home != "" {
		return "~/" + rest
	}
	return path
}

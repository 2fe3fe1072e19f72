// Package localtime reads the times that users give to commands and tools. Beyond the forms of package inbox, it
// takes a time of day, such as 17:00, whose date depends on the present (IN-3).
package localtime

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Parser reads times in a user's zone. All times are Unix seconds.
type Parser struct {
	Zone *time.Location
	Now  func() (int64, error) // is called only for a time of day, since it may have to ask a server
}

// Release parses the time for which something is scheduled. A time of day is its next occurrence.
func (p Parser) Release(text string) (int64, error) {
	clock, isTimeOfDay := parseTimeOfDay(text)
	if !isTimeOfDay {
		at, err := inbox.ParseTime(text, p.Zone)
		return at, withLocalForms(err)
	}
	now, err := p.Now()
	return clock.firstAfter(now, p.Zone), err
}

// Expiry parses a duration from now, or a time. A time of day is its first occurrence after the release, which is
// zero for what is sent at once.
func (p Parser) Expiry(text string, release inbox.When) (inbox.When, error) {
	clock, isTimeOfDay := parseTimeOfDay(text)
	if !isTimeOfDay {
		when, err := inbox.ParseWhen(text, p.Zone)
		return when, withLocalForms(err)
	}
	now, err := p.Now()
	return inbox.When{At: clock.firstAfter(max(now, release.From(now)), p.Zone)}, err
}

// Past parses a duration that ends at now, or a time. A time of day is its last occurrence.
func Past(text string, now int64, zone *time.Location) (int64, error) {
	if clock, isTimeOfDay := parseTimeOfDay(text); isTimeOfDay {
		before, _ := clock.around(now, zone)
		return max(before, 1), nil // 0 would mean that no time was given
	}
	at, err := inbox.ParsePast(text, now, zone)
	return at, withLocalForms(err)
}

// FormsAdvice ends a remedy that lists the other forms of a time. Without it, users would copy the Z of the example.
const FormsAdvice = "; Z means UTC, so for local time write 17:00 or '2026-01-31 09:30'"

// withLocalForms adds the local forms to an error's list of the valid forms of a time.
func withLocalForms(err error) error {
	refusal, ok := errors.AsType[*domain.Error](err)
	if listsForms := ok && strings.Contains(refusal.Remedy, "@SECONDS"); !listsForms {
		return err
	}
	extended := *refusal
	extended.Remedy += FormsAdvice
	return &extended
}

// timeOfDay is what a clock shows, in seconds after 00:00.
type timeOfDay int64

const secondsPerDay = 24 * 3600

func parseTimeOfDay(text string) (timeOfDay, bool) {
	for _, layout := range []string{"15:04", "15:04:05"} {
		if at, err := time.Parse(layout, strings.TrimSpace(text)); err == nil {
			return timeOfDay(at.Hour()*3600 + at.Minute()*60 + at.Second()), true
		}
	}
	return 0, false
}

func (c timeOfDay) firstAfter(moment int64, zone *time.Location) int64 {
	_, after := c.around(moment, zone)
	return after
}

// around returns the last occurrence that is not after a moment, and the first that is.
func (c timeOfDay) around(moment int64, zone *time.Location) (before, after int64) {
	today := (moment + offsetAt(moment, zone)) / secondsPerDay
	var all []int64
	for day := today - 2; day <= today+2; day++ {
		all = append(all, c.occurrencesOn(day, zone)...)
	}
	slices.Sort(all)
	next, _ := slices.BinarySearch(all, moment+1)
	return all[next-1], all[next]
}

// occurrencesOn returns when the clocks show the time on a local day, which is counted from 1970. They show it twice
// if they are put back over it. If they skip it, it occurs when they would have shown it, so that a reminder is neither
// early nor a day late. [time.Date] leaves both cases undefined.
func (c timeOfDay) occurrencesOn(day int64, zone *time.Location) (moments []int64) {
	shown := day*secondsPerDay + int64(c)
	oldOffset, newOffset := offsetAt(shown-secondsPerDay, zone), offsetAt(shown+secondsPerDay, zone)
	for _, offset := range []int64{oldOffset, newOffset} {
		if offsetAt(shown-offset, zone) == offset {
			moments = append(moments, shown-offset)
		}
	}
	if len(moments) == 0 {
		return []int64{shown - oldOffset}
	}
	return moments
}

// offsetAt returns by how many seconds a zone is ahead of UTC at a moment.
func offsetAt(moment int64, zone *time.Location) int64 {
	_, offset := time.Unix(moment, 0).In(zone).Zone()
	return int64(offset)
}

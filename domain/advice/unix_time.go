package advice

import (
	"fmt"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

const secondsPerYear = 365 * 86400

// Duration is a number of seconds specified by a caller.
type Duration struct {
	Flag    string // the option's name on the command line
	Seconds int64
	// TimeFlag and TimeField name the flag and the message field that accept a time instead of a duration, if any.
	TimeFlag, TimeField string
}

// MayBeUnixTime reports whether the duration is long enough that the result of [Caller.CheckDuration] depends on the
// current time.
func (d Duration) MayBeUnixTime() bool { return d.Seconds > 30*secondsPerYear }

// CheckDuration rejects a duration that was probably meant as a Unix time (IN-3.2).
func (c Caller) CheckDuration(d Duration, now int64) error {
	if !(inbox.When{In: d.Seconds}).LooksLikeUnixTime(now) {
		return nil
	}

	remedy := "give the number of seconds from now"
	switch {
	case d.TimeFlag != "":
		remedy = "for that time, give " + c.Choose(
			fmt.Sprintf("%s: inbox.When{At: %d}", d.TimeField, d.Seconds),
			fmt.Sprintf("--%s=@%d", d.TimeFlag, d.Seconds),
			fmt.Sprintf(`%s="@%d"`, d.TimeFlag, d.Seconds))
	case d.Seconds > now:
		remedy += fmt.Sprintf(", which is %d for that time", d.Seconds-now)
	}
	option := c.Option(d.Flag)
	if c.Language == Go && d.TimeField != "" {
		option = d.TimeField
	}
	return &domain.Error{
		Code: domain.Invalid, Remedy: remedy,
		Text: fmt.Sprintf("%s %d looks like a Unix time, but is a duration of %d years", option, d.Seconds, d.Seconds/secondsPerYear),
	}
}

package inbox

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// MaxDuration is the longest duration, in seconds, that a setting or the configuration may specify. It equals 36,500
// days (OBJ-6).
const MaxDuration = 36500 * 86400

// ParseDuration parses a positive integer followed by an optional unit (s, m, h or d) and returns the duration in
// seconds. A number without a unit is interpreted as seconds (OBJ-6).
func ParseDuration(text string) (int64, error) {
	const remedy = "use a positive integer with s, m, h or d, such as 90s or 7d, up to 36500d"
	digits, factor := text, int64(1)
	if text != "" {
		switch text[len(text)-1] {
		case 's':
			digits = text[:len(text)-1]
		case 'm':
			digits, factor = text[:len(text)-1], 60
		case 'h':
			digits, factor = text[:len(text)-1], 3600
		case 'd':
			digits, factor = text[:len(text)-1], 86400
		}
	}

	if digits == "" || strings.Trim(digits, "0123456789") != "" {
		return 0, domain.Invalidf(remedy+singleUnitAdvice(text), "%q is not a duration", domain.Shorten(text))
	}

	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		n = math.MaxInt64
	}
	switch {
	case n == 0:
		return 0, domain.Invalidf(remedy, "the duration %q is zero", domain.Shorten(text))
	case n > MaxDuration/factor:
		return 0, domain.Invalidf(remedy, "the duration %q is longer than 36500 days", domain.Shorten(text))
	}
	return n * factor, nil
}

// singleUnitAdvice returns the end of a remedy, which says how to write a duration such as 1h30m or
// 1.5h. It returns "" for any other text.
func singleUnitAdvice(text string) string {
	const advice = "; for this length, write "
	switch length, err := time.ParseDuration(text); {
	case err != nil || length <= 0 || length%time.Second != 0 || length > MaxDuration*time.Second:
		return ""
	case length%time.Minute == 0:
		return advice + strconv.FormatInt(int64(length/time.Minute), 10) + "m"
	default:
		return advice + strconv.FormatInt(int64(length/time.Second), 10) + "s"
	}
}

// ParseTimeout is like ParseDuration, but also accepts milliseconds (PULL-11, OUT-16).
func ParseTimeout(text string) (time.Duration, error) {
	if digits, ok := strings.CutSuffix(text, "ms"); ok {
		if length, ok := ParseMilliseconds(digits); ok && length > 0 {
			return length, nil
		}
	} else if seconds, err := ParseDuration(text); err == nil {
		return time.Duration(seconds) * time.Second, nil
	}
	const remedy = "use a positive whole number with ms, s, m, h or d, such as 400ms or 2s; without a unit it is seconds"
	return 0, domain.Invalidf(remedy+singleUnitAdvice(text), "%q is not a duration up to 36500d", domain.Shorten(text))
}

// ParseMilliseconds parses a number of milliseconds written as digits only, and reports whether text is valid. A number
// above [MaxDuration] is capped at that value (OBJ-6).
func ParseMilliseconds(text string) (time.Duration, bool) {
	if text == "" || strings.Trim(text, "0123456789") != "" {
		return 0, false
	}
	const most = MaxDuration * 1000
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n > most {
		n = most
	}
	return time.Duration(n) * time.Millisecond, true
}

package advice

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// CheckUnit rejects a positive duration shorter than a millisecond. Such a value was probably written as a bare number,
// which Go interprets as nanoseconds (LIB-2.17).
func CheckUnit(field string, d time.Duration) error {
	if d > 0 && d < time.Millisecond {
		return newMissingUnitError(field, d)
	}
	return nil
}

// CheckUnitOfAge is like [CheckUnit], but for the age at which data is deleted. These ages are long enough to pass that
// check by mistake: the number of seconds in a month, read as nanoseconds, is more than a millisecond. A duration
// shorter than a second is therefore accepted only if it is a whole number of milliseconds.
func CheckUnitOfAge(field string, d time.Duration) error {
	if d > 0 && d < time.Second && d%time.Millisecond != 0 {
		return newMissingUnitError(field, d)
	}
	return nil
}

func newMissingUnitError(field string, d time.Duration) error {
	return domain.Invalidf(fmt.Sprintf("give it a unit, as in %d * time.Second", d.Nanoseconds()), "%s is only %d nanoseconds", field, d.Nanoseconds())
}

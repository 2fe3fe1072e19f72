package advice

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// CheckUnit rejects a positive duration below a millisecond. Such a value was written as a bare number, which Go
// interprets as nanoseconds (LIB-2.17).
func CheckUnit(field string, d time.Duration) error {
	if d > 0 && d < time.Millisecond {
		return newMissingUnitError(field, d)
	}
	return nil
}

// CheckUnitOfAge is like [CheckUnit], for the age at which data is deleted. A month in seconds is more than a
// millisecond in nanoseconds, so below a second it accepts only whole milliseconds.
func CheckUnitOfAge(field string, d time.Duration) error {
	if d > 0 && d < time.Second && d%time.Millisecond != 0 {
		return newMissingUnitError(field, d)
	}
	return nil
}

func newMissingUnitError(field string, d time.Duration) error {
	return domain.Invalidf(fmt.Sprintf("give it a unit, as in %d * time.Second", d.Nanoseconds()), "%s is only %d nanoseconds", field, d.Nanoseconds())
}

package advice

import (
	"testing"
	"time"
)

// Rules: LIB-2.17
func TestDurationWithoutAUnitIsRefused(t *testing.T) {
	const monthInSeconds = 30 * 86400
	for d, want := range map[time.Duration]struct{ isRefused, isRefusedAsAge bool }{
		-1:                   {},
		0:                    {},
		30:                   {isRefused: true, isRefusedAsAge: true},
		time.Millisecond - 1: {isRefused: true, isRefusedAsAge: true},
		time.Millisecond:     {},
		monthInSeconds:       {isRefusedAsAge: true},
		time.Second + 1:      {},
	} {
		if err := CheckUnit("Drain", d); (err != nil) != want.isRefused {
			t.Errorf("CheckUnit(%d) = %v", d, err)
		}
		if err := CheckUnitOfAge("DeleteAfter", d); (err != nil) != want.isRefusedAsAge {
			t.Errorf("CheckUnitOfAge(%d) = %v", d, err)
		}
	}
}

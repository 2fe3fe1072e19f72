package jobs

import "testing"

// Rules: LIB-13.2
func TestCancellationIsTooLate(t *testing.T) {
	for c, want := range map[Cancellation]bool{
		{}:                          false,
		{Stopped: 1}:                false,
		{Stopped: 1, Finished: 1}:   false,
		{Finished: 1}:               true,
		{Stopped: 1, Running: 1}:    true,
		{Stopped: 1, PartlyDone: 1}: true,
	} {
		if c.IsTooLate() != want {
			t.Errorf("%+v: want %t", c, want)
		}
	}
}

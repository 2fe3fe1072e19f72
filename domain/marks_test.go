package domain

import (
	"errors"
	"fmt"
	"io"
	"testing"
	"time"
)

// Rules: LIB-7.2
func TestMarksAreFoundHoweverTheyAreWrapped(t *testing.T) {
	later := &PostponeError{After: time.Minute}
	for name, row := range map[string]struct {
		err  error
		want Marks
	}{
		"nil":                 {nil, Marks{}},
		"unmarked":            {io.EOF, Marks{}},
		"parked":              {fmt.Errorf("send: %w", &ParkError{}), Marks{GivesUp: true}},
		"pointless":           {errors.Join(io.EOF, &PointlessError{}), Marks{GivesUp: true}},
		"postponed":           {fmt.Errorf("429: %w", later), Marks{Postpones: true, Pause: time.Minute}},
		"not sent":            {&RetryAfterError{Err: io.EOF, After: time.Hour}, Marks{Postpones: true, Pause: time.Hour}},
		"postponed or parked": {errors.Join(later, &ParkError{}), Marks{GivesUp: true, Pause: time.Minute}},
	} {
		if got := MarksOf(row.err); got != row.want {
			t.Errorf("%s: got %+v, want %+v", name, got, row.want)
		}
	}
}

func TestPostponementNamesItsPause(t *testing.T) {
	for pause, want := range map[time.Duration]string{-time.Hour: "retry after 1 s", 1500 * time.Millisecond: "retry after 2 s", time.Hour: "retry after 3600 s"} {
		if got := (&PostponeError{After: pause}).Error(); got != want {
			t.Errorf("%v: got %q, want %q", pause, got, want)
		}
	}
}

package stdio

import (
	"errors"
	"os"
	"testing"
	"time"
)

// Rules: PULL-12.1
func TestWindowsPipesKeepTheirTimeLimits(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if err := WaitInput(r, 20*time.Millisecond); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("input from an empty pipe: %v", err)
	}
	if _, err := WriteUntil(w, []byte("x"), time.Now().Add(time.Minute)); err != nil || WaitInput(r, 0) != nil {
		t.Errorf("a byte does not arrive: %v", err)
	}
	if _, err := WriteUntil(w, make([]byte, 1<<20), time.Now().Add(50*time.Millisecond)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("a write that nobody reads: %v", err)
	}
	out := Output{File: w}
	had := out.HasReader()
	if r.Close(); !had || out.HasReader() {
		t.Errorf("a reader before: %v, and after its end: %v", had, out.HasReader())
	}
}

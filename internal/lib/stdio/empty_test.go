//go:build linux || darwin

package stdio

import (
	"errors"
	"os"
	"syscall"
	"testing"
	"time"
)

// Rules: WAIT-3.2, WAIT-3.4
func TestWaitEmptyWaitsUntilThePipeIsRead(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	empty := WaitEmpty(w, 0)
	_, _ = w.WriteString("x")
	waiting := WaitEmpty(w, time.Millisecond)
	if empty != nil || !errors.Is(waiting, os.ErrDeadlineExceeded) {
		t.Errorf("empty: %v; with a byte: %v", empty, waiting)
	}
	_ = r.Close() // macOS drops the byte then
	if err := errors.Join(WaitEmpty(w, time.Minute), WaitOutput(w, 0)); !errors.Is(err, syscall.EPIPE) || errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("without a reader: %v", err)
	}
}

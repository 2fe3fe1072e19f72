// Package suspend stalls a test's whole process, as an overloaded machine does.
package suspend

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"
)

// Process suspends this process for some time. It returns a moment after that, so overdue timers have fired.
// The test must be a long one, and must not be parallel, because the others would be suspended too.
func Process(t testing.TB, length time.Duration) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no signal that suspends a process")
	}

	// The first pause lets the timers start that the caller has just asked for.
	script := fmt.Sprintf("sleep 0.02 && kill -STOP %[1]d && sleep %[2]g && kill -CONT %[1]d && sleep 0.02", os.Getpid(), length.Seconds())
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput(); err != nil {
		t.Errorf("the process could not be suspended: %v: %s", err, out)
	}
}

//go:build !unix

package porttest

import (
	"os"
	"testing"
)

// Freeze does nothing on this platform.
func Freeze(testing.TB, *os.Process) bool { return false }

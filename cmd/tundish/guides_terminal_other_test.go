//go:build unix && !linux

package main_test

import (
	"os"
	"testing"
)

// readersTerminal returns nil, because the tests can open a terminal only on Linux.
func readersTerminal(*testing.T) (screen, program *os.File) { return nil, nil }

//go:build unix && cgo && !tundish_wasm

package wiring

/*
#include <errno.h>
#include <fcntl.h>

int tundish_stdout_was_closed = 0;

// Runs before the Go runtime, which opens /dev/null in the place of a closed
// descriptor.
__attribute__((constructor)) static void tundish_look_at_stdout(void) {
	if (fcntl(1, F_GETFD) == -1 && errno == EBADF) {
		tundish_stdout_was_closed = 1;
	}
}
*/
import "C"

import "github.com/tundish-go/tundish/internal/lib/stdio"

// outputState reports whether standard output was open when the process started (PULL-12).
func outputState() stdio.State {
	if C.tundish_stdout_was_closed != 0 {
		return stdio.Closed
	}
	return stdio.Open
}

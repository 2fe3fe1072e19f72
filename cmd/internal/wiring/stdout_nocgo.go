//go:build unix && (!cgo || tundish_wasm)

package wiring

import (
	"os"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// outputState reports whether standard output may have been closed when the process started
// (PULL-12). The Go runtime opens /dev/null in place of a closed descriptor, and without cgo no
// code can run before that. But the runtime opens it for reading and writing, whereas a shell's
// >/dev/null is for writing only.
func outputState() stdio.State {
	flags, err := unix.FcntlInt(1, unix.F_GETFL, 0)
	if err != nil || flags&unix.O_ACCMODE != unix.O_RDWR {
		return stdio.Open
	}
	stdout, err := os.Stdout.Stat()
	if err != nil {
		return stdio.Open
	}
	null, err := os.Stat(os.DevNull)
	if err == nil && os.SameFile(stdout, null) {
		return stdio.Suspect
	}
	return stdio.Open
}

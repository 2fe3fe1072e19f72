package process

import (
	"errors"
	"io"
	"os"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

func TestOnlyTheSpawnedProcessGetsTimerSlack(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	output, log, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()

	err = Spawn(t.Context(), searchpath.Lookup{}, []string{"sh", "-c", "cat /proc/self/timerslack_ns >&2"}, t.TempDir(), log)
	if err = errors.Join(err, log.Close()); err != nil {
		t.Fatal(err)
	}
	text, _ := io.ReadAll(output)
	if slack, _ := strconv.Atoi(strings.TrimSpace(string(text))); time.Duration(slack) < backgroundTimerSlack {
		t.Errorf("the spawned process has a slack of %q ns, want %v", text, backgroundTimerSlack)
	}
	if after, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0); after != before {
		t.Errorf("the caller's slack went from %d to %d ns", before, after)
	}
}

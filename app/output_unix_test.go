//go:build unix

package app_test

import (
	"bytes"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
)

// suspending is an output during whose write the whole process is suspended, for longer than a write may take.
type suspending struct{ bytes.Buffer }

func (*suspending) SetWriteDeadline(time.Time) error { return nil }

func (w *suspending) Write(text []byte) (int, error) {
	const script = `kill -STOP "$0" && sleep 2 && kill -CONT "$0" && sleep 0.1` // the last pause lets overdue timers fire first
	if err := exec.Command("sh", "-c", script, strconv.Itoa(os.Getpid())).Run(); err != nil {
		return 0, err
	}
	return w.Buffer.Write(text)
}

// This test must not be parallel, because it would suspend the others too.
// Rules: PULL-12.7
func TestPullThatIsSuspendedWhileItPrintsCommits(t *testing.T) {
	short.Skip(t)
	h := newHouse(t)
	h.subscribe("s", "a", rules(""))
	h.publish("q", "1")

	var out suspending
	_, err := h.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "a"}, &out)
	h.must(err)
	h.want(out.String(), line("s", "a", 1, 0, 0, 0, 0, 0, 0), "[q#1] 1")
	h.equal("the next pull", h.pull("s", "a"), "")
}

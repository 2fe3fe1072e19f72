package interop_test

import (
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// Mail from one host wakes an agent on another one, also if it came while the agent's host
// had lost its network. The agent reads it once.
// Rules: SRV-3.1, WAKE-6.2
func TestMailFromAnotherHostWakesAnAgent(t *testing.T) {
	short.Skip(t)
	n := newNetwork(t)
	p := newPost(t)
	ann, bob := n.host(p, n.machines[0], "ann", "woken"), n.host(p, n.machines[1], "bob", "woken")
	ann.site = ann.with("CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_CODE_SESSION_ID=one", "CLAUDE_PID="+strconv.Itoa(os.Getpid()))
	ann.do("subscribe", "builds", "--as", "ann", "--queue", "ci") // so that bob knows her

	waits := ann.idle()
	bob.do("send", "ann", "--as", "bob", "in time")
	ann.woken(waits, "in time")

	waits = ann.idle()
	n.machines[0].unplug()
	bob.do("send", "ann", "--as", "bob", "during the cut")
	<-time.After(scale(3*time.Second, 20*time.Second)) // the agent's host notices that nobody answers
	n.machines[0].plug()
	ann.woken(waits, "during the cut")
	if again := ann.do("pull", "--due", "--as", "ann"); again != "" {
		t.Errorf("the agent reads again\n%s", again)
	}
}

// idle starts what waits for an idle session of Claude Code.
func (h *host) idle() *job {
	h.t.Helper()
	waits := h.start("wake", "claude-code", "--as", h.name)
	look := time.NewTicker(20 * time.Millisecond)
	defer look.Stop()
	for !strings.Contains(h.do("agents", "--json"), `"can_wake":true`) {
		<-look.C
	}
	return waits
}

// woken checks that a message has ended the wait.
func (h *host) woken(waits *job, text string) {
	h.t.Helper()
	_ = waits.cmd.Wait()
	if code := waits.cmd.ProcessState.ExitCode(); code != 10 || strings.Count(waits.stderr.String(), text) != 1 {
		h.t.Errorf("exit code %d with\n%s", code, &waits.stderr)
	}
}

package session

import (
	"os"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
)

// start says with which role a session was started, if its hooks cannot see that. Codex runs
// them in a shared server, which has the environment of whichever session started it (SES-7).
type start struct {
	given string // TUNDISH_AS of the session's terminal
	stray string // TUNDISH_AS of the server, which stands for given
}

// startOf returns the zero value if the system does not show environments.
func startOf(terminal, server process) start {
	given, known := terminal.role()
	if stray, ok := server.role(); ok && known {
		return start{given: given, stray: stray}
	}
	return start{}
}

// role returns TUNDISH_AS of a process.
func (p process) role() (name string, known bool) {
	text, _ := os.ReadFile("/proc/" + strconv.Itoa(p.id) + "/environ") // of Linux
	_, rest, _ := strings.Cut("\x00"+string(text), "\x00"+agent.NameVariable+"=")
	name, _, _ = strings.Cut(rest, "\x00")
	return name, len(text) > 0
}

// role returns the role of the hook's session, or "" if it is to get a name. One hook serves
// all sessions of a user, so the environment comes first (NAME-2).
func (h *Hook) role() string {
	name := h.Getenv(agent.NameVariable)
	if name == h.start.stray {
		name = h.start.given
	}
	if name != "" || h.Auto {
		return name
	}
	return h.As
}

// Nameless reports whether the hook has no valid name and gives none. It reads nothing then.
func (h *Hook) Nameless() bool {
	role := h.role()
	return (role != "" || !h.Auto) && inbox.CheckSubscriber(role) != nil
}

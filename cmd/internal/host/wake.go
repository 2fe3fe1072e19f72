package host

import (
	"runtime"
	"strings"
)

// ExitWithMail is the exit code of tundish wake if it has printed mail.
const ExitWithMail = 10

// DirectFlag makes tundish wake exit with the codes that the host expects. It is for a host that
// runs the hook without a shell. Otherwise, the shell script in the hook's command translates the
// exit codes (WAKE-3).
const DirectFlag = "--direct"

// CanWake reports whether tundish can wake an idle session of the host on this system.
func (h Host) CanWake() bool { return h.Wakeable && h.WakeUnsupportedReason() == "" }

// WakeUnsupportedReason returns why the host's sessions cannot be woken on this operating system,
// although they can on others. It returns "" if the operating system is no obstacle.
func (h Host) WakeUnsupportedReason() string {
	if h.Sessions.Notify == nil || runtime.GOOS == "linux" || runtime.GOOS == "darwin" {
		return ""
	}
	return "mail cannot wake " + h.Title + " on " + runtime.GOOS + ", which does not tell what a terminal shows; it comes with the next prompt"
}

// WakeableNames returns the names of the hosts whose idle sessions tundish can wake.
func WakeableNames() (names []string) {
	for _, h := range All() {
		if h.CanWake() {
			names = append(names, h.Name)
		}
	}
	return names
}

// WakeableList names the hosts that tundish can wake on some system. It is for the help, which is the same
// on all systems.
func WakeableList() string {
	var names []string
	for _, h := range All() {
		if h.Wakeable {
			names = append(names, h.Name)
		}
	}
	return strings.Join(names, ", ")
}

// ConnectsAtStart reports whether a new session runs a hook before its first prompt.
func (h Host) ConnectsAtStart() bool {
	start, _ := h.Event(h.Sessions.StartEvent)
	return start.Opens
}

// WakeCondition returns a clause to append to a sentence which says that mail wakes the host's
// sessions. The clause adds that they need a first prompt, because the host runs no hook before
// that. For other hosts it returns "".
func (h Host) WakeCondition() string {
	if h.Sessions.Notify == nil {
		return ""
	}
	return " once they have had a first prompt"
}

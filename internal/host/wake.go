package host

import (
	"runtime"
	"strings"
)

// ExitWithMail is the exit code of tundish wake if it has printed mail.
const ExitWithMail = 10

// DirectFlag makes tundish wake translate its own exit codes, for a host that runs it without a shell. For
// other hosts, the shell script in the hook's line does that (WAKE-3).
const DirectFlag = "--direct"

// CanWake reports whether tundish can wake an idle session of the host on this system.
func (h Host) CanWake() bool { return h.Wakeable && h.WakeUnsupportedReason() == "" }

// WakeUnsupportedReason says why this system, unlike others, cannot wake the host's sessions, or returns "".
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

// WakeCondition returns the end of a sentence about waking, for a host that runs no hook before a session's
// first prompt. For other hosts it returns "".
func (h Host) WakeCondition() string {
	if h.Sessions.Notify == nil {
		return ""
	}
	return " once they have had a first prompt"
}

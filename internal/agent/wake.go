package agent

import (
	"runtime"
	"slices"
	"strings"
)

// WokeMail is the exit code of tundish wake if it has printed mail.
const WokeMail = 10

// DirectFlag makes tundish wake do the work of wakeGuard, for a host that runs it without a shell.
const DirectFlag = "--direct"

// wakeLimit is how long a hook may wait for mail, in seconds: 20 days. That outlasts a weekly
// usage limit, and fits the timers of Node.js, which end at 24.8 days.
const wakeLimit = 20 * 86_400

// earlierWakeLimit is the limit that releases before 0.3.0 wrote.
const earlierWakeLimit = "86400"

// wakeGuard returns how the command line of a hook begins that wakes an agent by its exit
// code (WAKE-3). For the host, 2 means that there is mail. But a Go program also exits
// with 2 if the system has no threads left. So tundish exits with 10, which the line
// turns into 2, and it turns every failure into 1.
func wakeGuard() []string {
	return shell(needsProgram + `trap "exit 1" EXIT; "$0" "$@"; case $? in 0) trap - EXIT;; 10) trap - EXIT; exit 2; esac`)
}

// Wake returns the host with the option that init also installs what wakes idle sessions.
// flags are --every and --only of tundish wake.
func (h Host) Wake(flags []string) Host {
	h.wake = append([]string{}, flags...)
	return h.withOptions()
}

// WakeOff returns the host with the option that init removes what wakes idle sessions.
func (h Host) WakeOff() Host {
	h.wakeOff = true
	return h.withOptions()
}

// withOptions passes the host's options on to its editor.
func (h Host) withOptions() Host {
	switch e := h.editor.(type) {
	case jsonHooks:
		e.host = h
		h.editor = e
	case script:
		e.host = h
		h.editor = e
	}
	return h
}

// CanWake reports whether tundish can wake an idle session of the host.
func (h Host) CanWake() bool {
	return len(h.WakeEvents)+len(h.wakeFiles) > 0 && h.NotHere() == ""
}

// NotHere says why this system, unlike others, cannot wake the host's sessions, or returns "".
func (h Host) NotHere() string {
	if h.Sessions.Notify == nil || runtime.GOOS == "linux" || runtime.GOOS == "darwin" {
		return ""
	}
	return "mail cannot wake " + h.Title + " on " + runtime.GOOS + ", which does not tell what a terminal shows; it comes with the next prompt"
}

// CanWakeAt is CanWake for the files of one place. Some hosts have what wakes them only in
// the user's folder.
func (h Host) CanWakeAt(p Place) bool { return h.CanWake() && (!p.Project || len(h.wakeFiles) == 0) }

// Wakeable returns the hosts whose idle sessions tundish can wake.
func Wakeable() []string {
	return names(slices.DeleteFunc(hosts(), func(h Host) bool { return !h.CanWake() }))
}

// inPlace reports whether the host's file has something from tundish.
func (h Host) inPlace(p Place) bool {
	if h.Path(p) == "" {
		return false
	}
	_, found, err := h.read(p)
	return err == nil && len(found) > 0
}

// wakes reports whether the words of a hook are a call of tundish wake.
func wakes(words []string) bool {
	program := slices.IndexFunc(words, isProgram)
	return program >= 0 && slices.Contains(words[program:], "wake")
}

// wakeCommand returns the command that waits for mail, with the subscriber and the
// database of the command that pulls.
func (h Host) wakeCommand(pull, flags []string) []string {
	if e, ok := h.editor.(jsonHooks); ok && e.direct {
		flags = append([]string{DirectFlag}, flags...)
	}
	return slices.Concat([]string{binaryOf(pull), "wake", h.Name}, naming(Subscriber(pull)), flags, globalFlags(pull))
}

// wakeFlags returns the flags of tundish wake: those of Wake, or else those of the
// existing hook. It returns nil if there is neither.
func (h Host) wakeFlags(found []hook) []string {
	i := slices.IndexFunc(found, func(at hook) bool { return wakes(at.words) })
	if h.wake != nil || i < 0 {
		return h.wake
	}
	flags := []string{}
	words := found[i].words
	for i, word := range words {
		name, _, valued := strings.Cut(word, "=")
		if name == "--every" || name == "--only" {
			if flags = append(flags, word); !valued && i+1 < len(words) {
				flags = append(flags, words[i+1])
			}
		}
	}
	return flags
}

// pulling returns the hooks that pull, or all hooks if none does.
func pulling(found []hook) []hook {
	if pulls := slices.DeleteFunc(slices.Clone(found), func(at hook) bool { return wakes(at.words) }); len(pulls) > 0 {
		return pulls
	}
	return found
}

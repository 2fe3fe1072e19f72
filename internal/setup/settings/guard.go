package settings

import (
	"runtime"
	"slices"
	"strings"
)

// pullGuard returns how the command line of a hook that pulls begins (SETUP-1.7). Hosts
// refuse the user's prompt if a hook exits with 2. A Go program does that before main if
// the system has no memory or no threads left, and dash if it cannot start a process. The
// trap turns every failure into 1.
//
// A host may use any shell, such as fish. So the line starts sh, and exec leaves nothing
// to do for the other shell. On Windows there is no guard.
func pullGuard() []string {
	return shellScript(needsProgram + `trap "exit 1" EXIT; "$0" "$@" && trap - EXIT`)
}

// These begin a guard. They end a hook silently where tundish is not installed, as in a container that
// shares the user's settings (SES-16). Where it is installed, they start no process and open no file.
const (
	needsProgram  = `[ -x "$0" ] || command -v "$0" >/dev/null || exit 0; `
	needsFallback = `[ -x "$0" ] || command -v tundish >/dev/null || exit 0; `
)

// asEarlierRelease returns a guard's script, or a line that contains one, as releases before 0.3.0 wrote
// it.
func asEarlierRelease(text string) string {
	return strings.Replace(strings.Replace(text, needsProgram, "", 1), needsFallback, "", 1)
}

// shellScript returns the words that begin a command line whose other words become the arguments of a
// script. On Windows it returns nil.
func shellScript(script string) []string {
	if runtime.GOOS == "windows" {
		return nil
	}
	return []string{"exec", "/bin/sh", "-c", script}
}

// pathFallback runs the tundish on the PATH if the hook's own is gone, as after an upgrade or on
// another machine (SES-16).
const pathFallback = `[ -x "$0" ] && set -- "$0" "$@" || set -- tundish "$@"; "$@"`

// withFallback puts the fallback into a guard.
func withFallback(guard []string) []string {
	for i, word := range guard {
		guard[i] = strings.Replace(strings.Replace(word, needsProgram, needsFallback, 1), `"$0" "$@"`, pathFallback, 1)
	}
	return guard
}

// cutGuard returns the words of a hook without their guard. ok is false if they have none.
func cutGuard(words []string) (rest []string, ok bool) {
	same := func(word, want string) bool { return asEarlierRelease(word) == asEarlierRelease(want) }
	for _, before := range [][]string{pullGuard(), wakeGuard(), withFallback(pullGuard()), withFallback(wakeGuard())} {
		if len(words) >= len(before) && slices.EqualFunc(words[:len(before)], before, same) {
			return words[len(before):], true
		}
	}
	return words, false
}

// wakeGuard returns how the command line of a hook begins that wakes an agent by its exit
// code (WAKE-3). For the host, 2 means that there is mail. But a Go program also exits
// with 2 if the system has no threads left. So tundish exits with 10, which the line
// turns into 2, and it turns every failure into 1.
func wakeGuard() []string {
	return shellScript(needsProgram + `trap "exit 1" EXIT; "$0" "$@"; case $? in 0) trap - EXIT;; 10) trap - EXIT; exit 2; esac`)
}

package settings

import (
	"runtime"
	"slices"
	"strings"
)

// pullGuard returns the guard of a hook that pulls: a short shell script that goes before the
// hook's command and controls its exit code (SETUP-1.7). Hosts refuse the user's prompt if a hook
// exits with 2. A Go program exits with 2 before main if the system has no memory or threads left,
// and so does dash if it cannot start a process. The script's trap turns every failure into exit
// code 1.
//
// A host may run the line in any shell, such as fish. So the line uses exec to replace that shell
// with sh. On Windows there is no guard.
func pullGuard() []string {
	return shellScript(needsProgram + `trap "exit 1" EXIT; "$0" "$@" && trap - EXIT`)
}

// Each guard's script begins with one of these tests. The test ends the hook silently if tundish is
// not installed, as in a container that shares the user's settings (SES-16). If tundish is
// installed, the test starts no process and opens no file.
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

// wakeGuard is like pullGuard, but for a hook that wakes an agent through its exit code (WAKE-3).
// The host takes exit code 2 to mean that there is mail. But a Go program also exits with 2 if the
// system has no threads left. So tundish signals mail with 10. The guard turns 10 into 2, and every
// failure into 1.
func wakeGuard() []string {
	return shellScript(needsProgram + `trap "exit 1" EXIT; "$0" "$@"; case $? in 0) trap - EXIT;; 10) trap - EXIT; exit 2; esac`)
}

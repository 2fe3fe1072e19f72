package agent

import (
	"cmp"
	"path"
	"runtime"
	"slices"
	"strings"
)

// NameVariable is the environment variable with the name of the session's agent. One
// hook serves all sessions of a user, so there it wins over --as (NAME-2).
const NameVariable = "TUNDISH_AS"

// Command returns the command of the hook: tundish at an absolute path, for a subscriber.
// Without one, each session gets a name of its own (SES-4). Flags such as --db may follow.
func (h Host) Command(binary, subscriber string, flags ...string) []string {
	words := slices.Concat([]string{binary, "pull", "--due"}, naming(subscriber), []string{"--hook", h.Name})
	return slices.Concat(words, h.args, flags)
}

// naming returns the flags that say whose mail a hook reads.
func naming(subscriber string) []string {
	if subscriber == "" {
		return []string{"--auto"}
	}
	return []string{"--as", subscriber}
}

// auto reports whether a hook's command names sessions.
func auto(words []string) bool { return slices.Contains(words, "--auto") }

// recipeFlags returns the flags --recipe of a hook's command.
func recipeFlags(words []string) (flags []string) {
	for i, word := range words {
		if word == "--recipe" || strings.HasPrefix(word, "--recipe=") {
			flags = append(flags, "--recipe", flagOf(words[i:], "recipe"))
		}
	}
	return flags
}

// usual reports whether words are a command that Command returns, for any subscriber.
func (h Host) usual(words []string) bool {
	if len(words) == 0 {
		return false
	}
	usual := h.Command(words[0], Subscriber(words), append(recipeFlags(words), globalFlags(words)...)...)
	if wakes(words) {
		usual = h.wakeCommand(words, Host{}.wakeFlags([]hook{{words: words}}))
	}
	return slices.Equal(words, usual)
}

// Subscriber returns the subscriber in a hook's command, or "".
func Subscriber(words []string) string { return flagOf(words, "as") }

// Init returns a call of init that can be pasted. flags come first, such as --db, and
// more words last.
func (h Host) Init(p Place, who string, flags []string, more ...string) string {
	words := []string{"init", h.Name}
	if who != "" {
		words = append(words, "--as", who)
	}
	if p.Project {
		words = append(words, "--project")
	}
	return Call(flags, append(words, more...)...)
}

// repair returns how to correct a hook for the subscriber who, or for its own if that is
// empty. The database and the subscriptions stay the same.
func repair(host string, p Place, words []string, who string) string {
	if auto(words) {
		return "run " + Host{Name: host}.Init(p, "", globalFlags(words))
	}
	who = cmp.Or(who, Subscriber(words), host)
	return "run " + Host{Name: host}.Init(p, who, globalFlags(words), "--no-subscribe")
}

// globalFlags returns the flags --db and --config of a hook's command.
func globalFlags(words []string) []string {
	var flags []string
	for _, name := range []string{"db", "config"} {
		if path := flagOf(words, name); path != "" {
			flags = append(flags, "--"+name, path)
		}
	}
	return flags
}

// guard returns how the command line of a hook that pulls begins (SETUP-1.7). Hosts
// refuse the user's prompt if a hook exits with 2. A Go program does that before main if
// the system has no memory or no threads left, and dash if it cannot start a process. The
// trap turns every failure into 1.
//
// A host may use any shell, such as fish. So the line starts sh, and exec leaves nothing
// to do for the other shell. On Windows there is no guard.
func guard() []string { return shell(needsProgram + `trap "exit 1" EXIT; "$0" "$@" && trap - EXIT`) }

// These end a hook silently where tundish is not installed, as in a container that shares the
// user's settings (SES-16). Where it is, they start no process and open no file.
const (
	needsProgram  = `[ -x "$0" ] || command -v "$0" >/dev/null || exit 0; `
	needsFallback = `[ -x "$0" ] || command -v tundish >/dev/null || exit 0; `
)

// earlier returns a guard's script, or a line with one, as releases before 0.3.0 wrote it.
func earlier(text string) string {
	return strings.Replace(strings.Replace(text, needsProgram, "", 1), needsFallback, "", 1)
}

// shell returns how a command line begins whose other words are the arguments of a
// script.
func shell(script string) []string {
	if runtime.GOOS == "windows" {
		return nil
	}
	return []string{"exec", "/bin/sh", "-c", script}
}

// fallback runs the tundish on the PATH if the hook's own is gone, as after an upgrade or on
// another machine (SES-16).
const fallback = `[ -x "$0" ] && set -- "$0" "$@" || set -- tundish "$@"; "$@"`

// withFallback puts the fallback into a guard.
func withFallback(guard []string) []string {
	for i, word := range guard {
		guard[i] = strings.Replace(strings.Replace(word, needsProgram, needsFallback, 1), `"$0" "$@"`, fallback, 1)
	}
	return guard
}

// guarded returns the words of a hook without their guard. Ok is false if they have none.
func guarded(words []string) (rest []string, ok bool) {
	same := func(word, want string) bool { return earlier(word) == earlier(want) }
	for _, before := range [][]string{guard(), wakeGuard(), withFallback(guard()), withFallback(wakeGuard())} {
		if len(words) >= len(before) && slices.EqualFunc(words[:len(before)], before, same) {
			return words[len(before):], true
		}
	}
	return words, false
}

// ours reports whether words call tundish in a hook of host, to pull or to wake
// (SETUP-2). Words before the program, such as env, do not matter.
func ours(words []string, host string) bool {
	program := slices.IndexFunc(words, isProgram)
	if program < 0 {
		return false
	}
	at := slices.Index(words[program:], "pull")
	return at > 0 && flagOf(words[program+at:], "hook") == host || wakes(words) && slices.Contains(words[program:], host)
}

// isProgram reports whether a word names tundish, or tundish-net.
func isProgram(word string) bool {
	name := path.Base(strings.ReplaceAll(word, `\`, "/"))
	return strings.TrimSuffix(strings.TrimSuffix(name, ".exe"), "-net") == "tundish"
}

// binaryOf returns the word that names the program, or "".
func binaryOf(words []string) string {
	if i := slices.IndexFunc(words, isProgram); i >= 0 {
		return words[i]
	}
	return ""
}

// flagOf returns the value of a flag in words, or "".
func flagOf(words []string, name string) string {
	for i, word := range words {
		if value, ok := strings.CutPrefix(word, "--"+name+"="); ok {
			return value
		}
		if word == "--"+name && i+1 < len(words) {
			return words[i+1]
		}
	}
	return ""
}

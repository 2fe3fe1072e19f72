package settings

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/shell"
)

// Command returns the command line of the hook that pulls mail for subscriber. binary is the
// absolute path of tundish. If subscriber is empty, each session gets a name of its own (SES-4).
// flags, such as --db, are appended.
func (s Settings) Command(binary, subscriber string, flags ...string) []string {
	return hookCommands{host: s.Name, pullArgs: s.pullArgs}.pull(binary, subscriber, flags)
}

// hookCommands builds the commands that the hooks of one host run.
type hookCommands struct {
	host     string
	pullArgs []string // further arguments of the command that pulls
	direct   bool     // the host runs commands without a shell
}

func (c hookCommands) pull(binary, subscriber string, flags []string) []string {
	return slices.Concat([]string{binary, "pull", "--due"}, namingFlags(subscriber), []string{"--hook", c.host}, c.pullArgs, flags)
}

// wake returns the command that waits for mail, with the program, the subscriber and the database of the
// command that pulls.
func (c hookCommands) wake(pull, flags []string) []string {
	if c.direct {
		flags = append([]string{host.DirectFlag}, flags...)
	}
	return slices.Concat([]string{binaryOf(pull), "wake", c.host}, namingFlags(Subscriber(pull)), flags, globalFlags(pull))
}

// isUnedited reports whether words is a hook command exactly as init writes it, whichever
// subscriber and database it names.
func (c hookCommands) isUnedited(words []string) bool {
	switch {
	case len(words) == 0:
		return false
	case isWakeCommand(words):
		return slices.Equal(words, c.wake(words, wakeFlagsOf(words)))
	}
	return slices.Equal(words, c.pull(words[0], Subscriber(words), append(recipeFlags(words), globalFlags(words)...)))
}

// namingFlags returns the flags that select whose mail a hook reads.
func namingFlags(subscriber string) []string {
	if subscriber == "" {
		return []string{"--auto"}
	}
	return []string{"--as", subscriber}
}

// namesSessions reports whether a hook's command gives each session its own name.
func namesSessions(words []string) bool { return slices.Contains(words, "--auto") }

// recipeFlags returns the flags --recipe of a hook's command.
func recipeFlags(words []string) (flags []string) {
	for i, word := range words {
		if word == "--recipe" || strings.HasPrefix(word, "--recipe=") {
			flags = append(flags, "--recipe", flagValue(words[i:], "recipe"))
		}
	}
	return flags
}

// Subscriber returns the subscriber in a hook's command, or "".
func Subscriber(words []string) string { return flagValue(words, "as") }

// InitLine returns an init command for the host that the user can paste into a shell. role may be
// empty. The global flags in flags, such as --db, go before the word init, and the arguments in
// more go at the end.
func (s Settings) InitLine(p Place, role string, flags []string, more ...string) string {
	return initLine(s.Name, p, role, flags, more...)
}

func initLine(hostName string, p Place, role string, flags []string, more ...string) string {
	words := []string{"init", hostName}
	if role != "" {
		words = append(words, "--as", role)
	}
	if p.Project {
		words = append(words, "--project")
	}
	return shell.Call(flags, append(words, more...)...)
}

// repairRemedy returns a remedy that tells the user which init command rewrites the hook whose
// command is words. The new hook is for the subscriber who, or for the hook's own subscriber if who
// is empty; a hook with --auto stays one. The command keeps the database and the subscriptions.
func repairRemedy(hostName string, p Place, words []string, who string) string {
	if namesSessions(words) {
		return "run " + initLine(hostName, p, "", globalFlags(words))
	}
	who = cmp.Or(who, Subscriber(words), hostName)
	return "run " + initLine(hostName, p, who, globalFlags(words), "--no-subscribe")
}

// globalFlags returns the flags --db and --config of a hook's command.
func globalFlags(words []string) []string {
	var flags []string
	for _, name := range []string{"db", "config"} {
		if path := flagValue(words, name); path != "" {
			flags = append(flags, "--"+name, path)
		}
	}
	return flags
}

// isHookCommand reports whether words call tundish in a hook of a host, to pull or to wake (SETUP-2). It
// ignores words before the program, such as env.
func isHookCommand(words []string, hostName string) bool {
	program := slices.IndexFunc(words, isProgram)
	if program < 0 {
		return false
	}
	at := slices.Index(words[program:], "pull")
	pulls := at > 0 && flagValue(words[program+at:], "hook") == hostName
	wakes := isWakeCommand(words) && slices.Contains(words[program:], hostName)
	return pulls || wakes
}

// isProgram reports whether a word names tundish, or tundish-net.
func isProgram(word string) bool {
	name := path.Base(strings.ReplaceAll(word, `\`, "/"))
	return strings.TrimSuffix(strings.TrimSuffix(name, ".exe"), "-net") == "tundish"
}

// binaryOf returns the word that names tundish, or "".
func binaryOf(words []string) string {
	if i := slices.IndexFunc(words, isProgram); i >= 0 {
		return words[i]
	}
	return ""
}

// flagValue returns the value of a flag in words, or "".
func flagValue(words []string, name string) string {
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

// isWakeCommand reports whether the words of a hook are a call of tundish wake.
func isWakeCommand(words []string) bool {
	program := slices.IndexFunc(words, isProgram)
	return program >= 0 && slices.Contains(words[program:], "wake")
}

// wakeFlagsOf returns the flags --every and --only in a call of tundish wake.
func wakeFlagsOf(words []string) (flags []string) {
	for i, word := range words {
		name, _, hasValue := strings.Cut(word, "=")
		if name != "--every" && name != "--only" {
			continue
		}
		flags = append(flags, word)
		if !hasValue && i+1 < len(words) {
			flags = append(flags, words[i+1])
		}
	}
	return flags
}

// withoutEvent returns a command without its closing --event, which differs from hook to hook.
func withoutEvent(words []string) []string {
	if at := len(words) - 2; at >= 0 && words[at] == "--event" {
		return words[:at]
	}
	return words
}

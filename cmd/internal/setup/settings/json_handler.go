package settings

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// commandAt returns the words of the command for one event.
func (h jsonHooks) commandAt(words []string, event string) []string {
	if h.needsEventFlag {
		words = append(append([]string{}, words...), "--event", event)
	}
	return words
}

// line returns the command for an event as a line for the host's shell, with its guard.
func (h jsonHooks) line(words []string, event string) string {
	switch {
	case h.direct:
		return shell.Join(h.commandAt(words, event)...)
	case win.Is:
		return shell.PowerShellLine(h.commandAt(words, event))
	}
	before := pullGuard()
	if h.rewake && isWakeCommand(words) {
		before = wakeGuard()
	}
	if namesSessions(words) && filepath.IsAbs(words[0]) {
		return shell.JoinWithHome(h.home, append(withFallback(before), h.commandAt(words, event)...))
	}
	return shell.Join(append(before, h.commandAt(words, event)...)...)
}

// handler returns the JSON of one hook.
func (h jsonHooks) handler(event, line string) string {
	var b bytes.Buffer
	b.WriteByte('{')
	if h.typed {
		b.WriteString(`"type":"command",`)
	}
	if h.named {
		b.WriteString(`"name":"tundish",`)
	}

	words, _ := shell.Split(line)
	command := domain.JSON(line)
	if h.direct {
		command = domain.JSON(words[0]) + `,"args":` + domain.JSON(words[1:])
	}
	fmt.Fprintf(&b, `%s:%s,%s:%d`, domain.JSON(h.commandKeys[0]), command, domain.JSON(h.timeoutKey), h.limitOf(event, line))

	if h.rewake && isWakeCommand(words) {
		b.WriteString(`,"asyncRewake":true`)
		for _, label := range wakeLabels() {
			b.WriteString(label.asMember())
		}
	}
	b.WriteByte('}')
	return b.String()
}

// wakeLabel is a member of a hook that says how the host announces a wake-up.
type wakeLabel struct{ member, text string }

// asMember returns the JSON of the label, after a comma.
func (l wakeLabel) asMember() string { return "," + domain.JSON(l.member) + ":" + domain.JSON(l.text) }

func wakeLabels() []wakeLabel {
	return []wakeLabel{{"rewakeSummary", host.WakeSummary}, {"rewakeMessage", host.WakePrefix}}
}

// addWakeLabels adds the labels that an installed hook lacks. It keeps those that the user has changed.
func addWakeLabels(d *edit.JSON, installed hook) {
	for _, label := range wakeLabels() {
		if edit.Member(installed.handler, label.member) == nil {
			d.Insert(installed.handler, label.member, domain.JSON(label.text))
		}
	}
}

// entry returns the JSON of an element of an event's array: a hook, or a group with one hook.
func (h jsonHooks) entry(event, line string) string {
	if h.groups {
		return `{"hooks":[` + h.handler(event, line) + `]}`
	}
	return h.handler(event, line)
}

// setCommand changes the command of a hook.
func (h jsonHooks) setCommand(d *edit.JSON, installed hook, line string) {
	if !h.direct {
		d.SetString(installed.commandValue, line)
		return
	}
	words, _ := shell.Split(line)
	d.SetString(installed.commandValue, words[0])
	if i := edit.Index(installed.handler, "args"); i >= 0 {
		d.Remove(installed.handler, i)
	}
	d.Insert(installed.handler, "args", domain.JSON(words[1:]))
}

// lineOf returns the command of a hook in a file as one line. If the hook has args, it joins them to the
// command.
func (h jsonHooks) lineOf(handler, command *edit.Value) string {
	args := edit.Member(handler, "args")
	if !h.direct || args == nil {
		return edit.Scalar(command)
	}
	words := []string{edit.Scalar(command)}
	for _, arg := range edit.Items(args) {
		words = append(words, edit.Scalar(arg.Value))
	}
	return shell.Join(words...)
}

// misread reports whether a hook has a spelling from an earlier release that the host's shell on
// Windows cannot run. Git Bash drops backslashes, and PowerShell treats a quoted path as a string.
func (h jsonHooks) misread(installed hook) bool {
	if h.direct {
		return edit.Member(installed.handler, "args") == nil && strings.Contains(binaryOf(installed.words), `\`)
	}
	return win.Is && strings.HasPrefix(installed.command, `"`)
}

// limit returns the usual time limit of a hook, in the host's unit.
func (h jsonHooks) limit() int {
	if h.milliseconds {
		return 5000
	}
	return 5
}

// limitOf returns the time limit that init writes for a command at an event.
func (h jsonHooks) limitOf(event, line string) int {
	if event == h.host.Sessions.EndEvent && h.endLimit != 0 {
		return h.endLimit
	}
	if words, _ := shell.Split(line); h.rewake && isWakeCommand(words) {
		return wakeLimit
	}
	return h.limit()
}

// hasEarlierWakeLimit reports whether a hook that wakes has the time limit of an earlier release.
func (installed hook) hasEarlierWakeLimit() bool {
	return isWakeCommand(installed.words) && installed.timeout == earlierWakeLimit
}

// wakeLimit is how long a hook may wait for mail, in seconds: 20 days. That outlasts a weekly
// usage limit, and fits the timers of Node.js, which end at 24.8 days.
const wakeLimit = 20 * 86_400

// earlierWakeLimit is the limit that releases before 0.3.0 wrote.
const earlierWakeLimit = "86400"

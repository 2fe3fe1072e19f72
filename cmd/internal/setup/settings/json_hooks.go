package settings

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/cmd/internal/shell"
)

// jsonHooks is the editor of the JSON files in which most hosts list their hooks. Such a file has an object
// "hooks", with an array for each event. The fields describe how hosts differ.
type jsonHooks struct {
	host           host.Host
	wakeEvents     []string // the events that get a hook that waits for mail
	home           string   // what $HOME stands for in a command
	strict         bool     // the host refuses an object that has a name twice
	groups         bool     // an event lists groups, each of which has its own array "hooks"
	named          bool     // a hook has a name
	typed          bool     // a hook has "type": "command"
	needsEventFlag bool     // the command must name its event with --event
	version        bool     // the file has "version": 1
	milliseconds   bool     // time limits are in milliseconds, not seconds
	rewake         bool     // a hook that wakes runs in the background, until wakeLimit
	direct         bool     // a hook has command and args, which the host runs without a shell
	commandKeys    []string // members that may hold the command, by default command; the first is written
	timeoutKey     string   // member with the time limit, by default timeout
	endLimit       int      // a shorter time limit for the host's end event; 0 for none
}

// withJSONHooks returns s with e as the editor of its hook file, and with a recommended time limit
// of five seconds for its hooks.
func (s Settings) withJSONHooks(e jsonHooks) Settings {
	e.host, e.wakeEvents = s.Host, s.wakeEvents
	e.timeoutKey = cmp.Or(e.timeoutKey, "timeout")
	if e.commandKeys == nil {
		e.commandKeys = []string{"command"}
	}
	s.hookFile.editor = e

	s.timeLimit = timeLimit{recommended: "5 s", shortest: e.limit() / 5, longest: 12 * e.limit(), optional: true}
	if e.milliseconds {
		s.timeLimit.recommended = "5000 ms"
	}
	return s
}

func (h jsonHooks) commands() hookCommands { return hookCommands{host: h.host.Name, direct: h.direct} }

func (h jsonHooks) find(text []byte) ([]hook, error) {
	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	return h.list(d)
}

// list returns the hooks of tundish, in the order of the file.
func (h jsonHooks) list(d *edit.JSON) ([]hook, error) {
	if h.strict {
		if err := d.CheckUniqueNames(); err != nil {
			return nil, err
		}
	}

	all := edit.Member(d.Root, "hooks")
	switch {
	case d.Root != nil && !edit.IsObject(d.Root):
		return nil, d.ErrorAt(d.Root, "the file is not an object")
	case all != nil && !edit.IsObject(all):
		return nil, d.ErrorAt(all, "hooks is not an object")
	}

	var found []hook
	for _, event := range edit.Items(all) {
		if event.Value != edit.Member(all, event.Name()) {
			continue // a later one of that name counts
		}
		if !edit.IsArray(event.Value) {
			if h.isHookedEvent(event.Name()) {
				return nil, d.ErrorAt(event.Value, "hooks."+event.Name()+" is not a list")
			}
			continue // another setting
		}
		found = append(found, h.listEvent(d, event.Name(), event.Value)...)
	}
	return found, nil
}

// listEvent returns the hooks of tundish in the array of one event, which may be nil.
func (h jsonHooks) listEvent(d *edit.JSON, event string, array *edit.Value) []hook {
	var found []hook
	for i, element := range edit.Items(array) {
		installed := hook{event: event, array: array, entryIndex: i, handler: element.Value}
		if !h.groups {
			found = h.appendIfOurs(d, found, installed)
			continue
		}
		if installed.handlers = edit.Member(element.Value, "hooks"); !edit.IsArray(installed.handlers) {
			continue
		}
		for j, inner := range edit.Items(installed.handlers) {
			installed.handlerIndex, installed.handler = j, inner.Value
			found = h.appendIfOurs(d, found, installed)
		}
	}
	return found
}

// appendIfOurs completes a hook and appends it to found, if its command is a single call of tundish for
// this host.
func (h jsonHooks) appendIfOurs(d *edit.JSON, found []hook, installed hook) []hook {
	for _, name := range h.commandKeys {
		text := edit.Member(installed.handler, name)
		line := h.lineOf(installed.handler, text)
		if words, compound := shell.SplitWithHome(h.home, line); isHookCommand(words, h.host.Name) && !compound {
			words, ok := cutGuard(words)
			installed.words, installed.unguarded = words, !ok
			installed.command, installed.commandValue = line, text
			installed.line = d.Line(text)
			installed.timeout = edit.Raw(edit.Member(installed.handler, h.timeoutKey))
			installed.misread = h.misread(installed)
			return append(found, installed)
		}
	}
	return found
}

func (h jsonHooks) isHookedEvent(event string) bool {
	return slices.Contains(h.pullEvents(true), event) || slices.Contains(h.wakeEvents, event)
}

// pullEvents returns the events that get a hook that pulls.
func (h jsonHooks) pullEvents(auto bool) []string {
	events := h.host.HookEvents()
	if dialog := h.host.Sessions.DialogEvent; dialog != "" {
		events = append(events, dialog)
	}
	if h.host.HooksEnd(auto) {
		events = append(events, h.host.Sessions.EndEvent)
	}
	return events
}

// samePurpose reports whether the hook is at the given event and has the same job as the command
// words: both pull, or both wake. An event needs only one hook for each job.
func (installed hook) samePurpose(event string, words []string) bool {
	return installed.event == event && isWakeCommand(installed.words) == isWakeCommand(words)
}

// set adds a hook for each event, or updates the existing one. It reduces several hooks with the same
// purpose to the first. Hooks that wake are added, removed or kept as the options say.
func (h jsonHooks) set(text []byte, options Options) ([]byte, error) {
	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	found, err := h.list(d)
	if err != nil {
		return nil, err
	}

	words := options.Command
	for i, installed := range slices.Backward(found) { // backward, so that the indexes of the others stay valid
		needlessEndHook := installed.event == h.host.Sessions.EndEvent && namesSessions(installed.words) && !h.host.HooksEnd(namesSessions(words))
		unwantedWaiter := options.Wake == Off && installed.wakes()
		repeated := slices.IndexFunc(found, func(other hook) bool { return other.samePurpose(installed.event, installed.words) }) < i
		if needlessEndHook || unwantedWaiter || repeated {
			h.drop(d, installed)
			prune(d, edit.Member(d.Root, "hooks"), installed.event, nil)
		}
	}

	d.EnsureRoot()
	if h.version && edit.Member(d.Root, "version") == nil {
		d.Insert(d.Root, "version", "1")
	}
	if edit.Member(d.Root, "hooks") == nil {
		d.Insert(d.Root, "hooks", "{}")
	}
	for _, event := range h.pullEvents(namesSessions(words)) {
		h.setEvent(d, event, words)
	}
	if flags, ok := options.wakeFlags(found); ok {
		for _, event := range h.wakeEvents {
			h.setEvent(d, event, h.commands().wake(words, flags))
		}
	}
	return d.Text(), nil
}

func (h jsonHooks) setEvent(d *edit.JSON, event string, words []string) {
	line := h.line(words, event)
	all := edit.Member(d.Root, "hooks")
	array := edit.Member(all, event)
	found := h.listEvent(d, event, array)
	i := slices.IndexFunc(found, func(installed hook) bool { return installed.samePurpose(event, words) })

	switch {
	case array == nil:
		d.Insert(all, event, "["+h.entry(event, line)+"]")
	case i < 0:
		d.Insert(array, "", h.entry(event, line))
	default:
		if found[i].misread || !h.sameCommand(found[i].command, line) {
			h.setCommand(d, found[i], line)
		}
		if found[i].timeout == "" {
			d.Insert(found[i].handler, h.timeoutKey, strconv.Itoa(h.limitOf(event, line)))
		} else if found[i].hasEarlierWakeLimit() {
			d.SetNumber(edit.Member(found[i].handler, h.timeoutKey), h.limitOf(event, line))
		}
		if h.rewake && isWakeCommand(words) {
			addWakeLabels(d, found[i])
		}
	}
}

// sameCommand reports whether two lines run the same command, however they spell the home folder.
func (h jsonHooks) sameCommand(a, b string) bool {
	first, _ := shell.SplitWithHome(h.home, a)
	second, _ := shell.SplitWithHome(h.home, b)
	return slices.Equal(first, second)
}

// drop removes one hook, and also its group if that holds nothing else.
func (h jsonHooks) drop(d *edit.JSON, installed hook) {
	if installed.onlyHookInGroup() {
		d.Remove(installed.array, installed.entryIndex)
	} else {
		d.Remove(installed.handlers, installed.handlerIndex)
	}
}

// onlyHookInGroup reports whether the hook is alone in its element of the event's array.
func (installed hook) onlyHookInGroup() bool {
	return installed.handlers == nil || len(edit.Items(installed.handlers)) == 1
}

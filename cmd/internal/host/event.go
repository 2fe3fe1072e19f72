package host

import (
	"cmp"
	"strings"
)

// Form is the template of a hook's output at an event. In its JSON, EVENT stands for the event's name and
// TEXT for the mail. The empty form is the plain text.
type Form string

// The values of Form. Output in the form Block, Deny or Followup makes the host continue the turn.
const (
	Text     Form = ""
	Envelope Form = `{"hookSpecificOutput":{"hookEventName":EVENT,"additionalContext":TEXT}}`
	Context  Form = `{"additional_context":TEXT}`
	Addition Form = `{"additionalContext":TEXT}`
	Block    Form = `{"decision":"block","reason":TEXT}`
	Deny     Form = `{"decision":"deny","reason":TEXT}`
	Followup Form = `{"followup_message":TEXT}`
)

// Event is a hook event at which a host accepts text for its model.
type Event struct {
	Name string
	Form Form
	// Continues is true if text at this event continues a turn that would otherwise end. A hook
	// then prints nothing if it has only status lines and no items (HOOK-5).
	Continues bool
	// Opens is true if a session begins here, before any prompt. In an interactive session the hook then
	// pulls nothing, and leaves the mail to a wake-up or the first prompt (HOOK-1).
	Opens bool
	// AboutSubagent is true if the event is about a subagent (HOOK-3).
	AboutSubagent bool
	// MayBeSubagent is true if subagents run the hook too, and its input does not say so. The hook then
	// records the session's work, but leaves the mail to a later event (HOOK-3.2).
	MayBeSubagent bool
	// Hooked is true if init installs a hook for the event.
	Hooked bool
	// UserLine is a line that the user sees with a hook's output, but the model does not. Only the hosts
	// that have a plugin of tundish support it.
	UserLine string
}

// Event returns the event with a name. ok is false if the host takes no text at that event.
func (h Host) Event(name string) (e Event, ok bool) {
	for _, e := range h.Events {
		if e.Name == name {
			return e, true
		}
	}
	return Event{Name: name, Form: Text}, h.Events == nil
}

// EventFor returns the event at which a hook runs. It uses the event that the input names, or else
// given, the value of --event. ok is false if the hook must do nothing. why then has the reason, or
// is empty if doing nothing is normal.
//
// Unless subagents is true, a hook does nothing inside a subagent, because only the subagent's
// model would see the mail (HOOK-3). If the host reports subagents in its input, an incomplete
// input is treated as coming from a subagent.
func (h Host) EventFor(in Input, given string, subagents bool) (e Event, why string, ok bool) {
	name := in.Event
	if name == "" {
		name = given
	}
	e, ok = h.Event(name)

	const long = "standard input is longer than the 1 MiB that a hook reads; the mail waits for the next event"
	switch {
	case !ok && in.TooLong:
		return e, long, false
	case !ok && in.Partial:
		return e, "standard input was not one whole JSON object with a hook_event_name", false
	case !ok && name == "":
		return e, "neither " + cmp.Or(h.EventVariable, "hook_event_name on standard input") + " nor --event names an event", false
	case !ok:
		return e, h.Name + " takes no text at the event " + name + ", but at " + strings.Join(h.EventNames(), ", "), false
	case !subagents && (in.Subagent || e.AboutSubagent):
		return e, "", false
	case !subagents && in.TooLong && h.ReportsSubagents:
		return e, long, false
	case !subagents && in.Partial && h.ReportsSubagents:
		return e, "standard input was not one whole JSON object, so that a subagent could not be told", false
	case in.Ending && e.Continues:
		return e, "", false
	}
	return e, "", true
}

// EventNames returns the events at which the host takes text, in the order of a session.
// It returns none for a host that takes text at any event.
func (h Host) EventNames() []string { return h.eventsWith(func(Event) bool { return true }) }

// HookEvents returns the events for which init installs a hook.
func (h Host) HookEvents() []string { return h.eventsWith(func(e Event) bool { return e.Hooked }) }

func (h Host) eventsWith(want func(Event) bool) (names []string) {
	for _, e := range h.Events {
		if want(e) {
			names = append(names, e.Name)
		}
	}
	return names
}

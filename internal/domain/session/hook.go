package session

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// HookEvent describes the occasion on which a host runs a hook that delivers mail.
type HookEvent struct {
	SessionStart bool // a conversation starts or is resumed
	UserTyped    bool // the user has submitted a prompt
	TurnEnd      bool // the turn ends, unless the hook prints something
}

// NeedsGreeting reports whether a hook should introduce tundish to the agent. That happens at the
// start of a conversation, or with the next prompt if the agent has missed it. If the host has no
// start event, any event but the end of a turn counts as a prompt (SES-5).
func (s *Session) NeedsGreeting(event HookEvent, hostHasStartEvent bool) bool {
	if s.Key == "" || s.Headless {
		return false
	}
	isPrompt := event.UserTyped || !hostHasStartEvent && !event.TurnEnd
	return event.SessionStart || isPrompt && !s.Greeted
}

// MayRunOffScreen reports whether the session's conversation can keep running after the user has left
// it, so that its mail may have to be repeated in another one. hostDetaches says that the host runs
// conversations in a server instead of their terminals (SES-7).
func (s *Session) MayRunOffScreen(hostDetaches bool) bool {
	isInTerminal := !s.Headless && !s.App
	return hostDetaches && isInTerminal && s.Key != ""
}

// CanWait reports whether the mail of a plan should be left for a later hook. anyWakes says that one
// of its items would wake an idle session. Mail is held back only at the end of a turn, because
// continuing a turn costs a request to the model, as a wake-up does.
func CanWait(event HookEvent, plan inbox.Plan, anyWakes bool) bool {
	if !event.TurnEnd || anyWakes {
		return false
	}
	moreMayWake := slices.ContainsFunc(plan.Batches, func(b inbox.Batch) bool { return b.Status.More })
	return plan.Delivered() > 0 && !moreMayWake
}

// LacksBindings reports whether the inbox is missing bindings that the session should have, as after
// the database was replaced. bound holds the names of the subscriptions that a pull has found.
func (s *Session) LacksBindings(bound map[string]bool) bool {
	lacksMailbox := s.HasOwnName() && len(bound) == 0
	return lacksMailbox || slices.ContainsFunc(s.BranchSubscriptions, func(name string) bool { return !bound[name] })
}

// HookResult says what a hook has printed.
type HookResult struct {
	Greeted   bool // the greeting
	Delivered bool // new mail
	Replayed  bool // the mail of the previous conversation
}

// RecordHook updates the fields that every hook changes. A hook at the end of a turn makes the turn
// continue if it has printed mail.
func (s *Session) RecordHook(now time.Time, event HookEvent, result HookResult) {
	s.Greeted = s.Greeted || result.Greeted
	if !event.SessionStart {
		s.WorkedAt = now.UnixMicro()
		s.Working = !event.TurnEnd || result.Delivered || result.Replayed
	}
	if event.UserTyped {
		s.ShownAt = s.WorkedAt
	}
}

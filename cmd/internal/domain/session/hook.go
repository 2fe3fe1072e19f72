package session

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/forges"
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

// ServerToMention returns the server of which a hook should say that it is not watched, or "". A session hears
// that once, and not at the end of a turn, which would then go on (WATCH-18.4).
func (s *Session) ServerToMention(event HookEvent, listed forges.Servers) string {
	if server := s.UnwatchedServer(listed); server != s.ToldUnwatched && s.Key != "" && !s.Headless && !event.TurnEnd {
		return server
	}
	return ""
}

// MayRunOffScreen reports whether the session's conversation can keep running after the user has
// switched to another conversation. Mail that it receives unseen may then have to be delivered
// again in the new conversation. hostDetaches says that the host runs conversations in a server
// process instead of in their terminals (SES-7).
func (s *Session) MayRunOffScreen(hostDetaches bool) bool {
	isInTerminal := !s.Headless && !s.App
	return hostDetaches && isInTerminal && s.Key != ""
}

// CanWait reports whether a hook should leave the mail of a plan for a later hook. That is so only
// at the end of a turn, and only if none of the mail would wake an idle session. Printing mail then
// makes the turn continue, which costs a request to the model just as a wake-up does. anyWakes says
// that one of the plan's items would wake an idle session.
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
	Noted     bool // a note about the session's jobs
	Delivered bool // new mail
	Repeated  bool // saved mail
}

// ContinuesTurn reports whether the output keeps a turn from ending.
func (r HookResult) ContinuesTurn() bool { return r.Delivered || r.Repeated || r.Noted }

// RecordHook updates the fields that every hook changes.
func (s *Session) RecordHook(now time.Time, event HookEvent, result HookResult) {
	s.Greeted = s.Greeted || result.Greeted
	if !event.SessionStart {
		s.WorkedAt = now.UnixMicro()
		s.Working = !event.TurnEnd || result.ContinuesTurn()
	}
	if event.UserTyped {
		s.ShownAt = s.WorkedAt
	}
}

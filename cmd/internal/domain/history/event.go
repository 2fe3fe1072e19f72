// Package history describes what has happened to sessions and their mail, and puts it into words
// for tundish log and the web page. It reads no file, process or clock. Start with [Event] in
// event.go, and then read [Entry.Sentence].
package history

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/forges"
)

// Kind says what an event is about. The values are stored, and tundish log --json prints them.
type Kind string

// These kinds of events are stored in the event file.
const (
	Started    Kind = "started"     // a session has opened in Folder
	Closed     Kind = "closed"      // a session has ended
	Pushed     Kind = "pushed"      // Commit has reached Branch, whose news goes to a session; see Indirect
	Checks     Kind = "checks"      // the checks of Commit have the verdict in Reason; Detail names the red ones, or a caveat
	Review     Kind = "review"      // somebody has written the review or comment in Items
	News       Kind = "news"        // the poller has published Items, whose kind is Reason, such as "conflict"
	Woken      Kind = "woken"       // the mail in Items has woken a session
	Delivered  Kind = "delivered"   // a hook has given Items to a session, at the occasion in Reason
	Held       Kind = "held"        // mail could not wake a session because of Reason; Detail and Until may be set
	TurnFailed Kind = "turn_failed" // the error in Reason has ended a turn; Detail and Until may be set
	GivenUp    Kind = "given_up"    // the host has lost Items too often, last for Cause, so they are not repeated again
	Paused     Kind = "paused"      // the user has stopped wake-ups, of all sessions if Agent is empty
	Unpaused   Kind = "unpaused"    // the user has lifted the pause
	Notified   Kind = "notified"    // the user was notified of Reason
	Failed     Kind = "error"       // the part of tundish in Reason has failed with Detail
)

// Message is the only kind that comes from the inbox instead of the event file. Its Agent is the
// sender.
const Message Kind = "message"

// Notice is the kind that [Condense] gives to a Woken event with the reason WithNotice, if the notice
// has led to no delivery.
const Notice Kind = "notice"

// The reasons of Delivered.
const (
	AtStart    = "start"
	WithPrompt = "prompt"
	InTurn     = "turn"
	AtTurnEnd  = "end of turn" // the delivery makes the turn continue
	WithNotice = "notice"      // a waiter sent the notice, so the delivery belongs to a wake-up
	WithWakeUp = "wake-up"     // a waiter has repeated the mail before the new mail of its wake-up
)

// ForJob is the reason of Woken if the agent was told to ack or nack a job.
const ForJob = "job"

// ForQuestion is the reason of Woken if the agent was told that a sender still waits for its answer.
const ForQuestion = "question"

// These are the reasons of Held that can be a side effect of a wake-up; see Entry.causedHold. They are
// copies of values of session.Reason, because this package may not import that one. A test checks
// that they are equal.
const (
	heldBatched   = "batched"
	heldBusy      = "busy"
	heldRateLimit = "rate limit"
	heldNoWaiter  = "no waiter"
)

// Indirect is the Reason of a Pushed event if the session was not seen running git push at that
// time. The user, a script or a background command may have made the push.
const Indirect = "indirect"

// ByInit is the reason of Paused and Unpaused if init has turned waking off or on.
const ByInit = "init"

// Answer is the reason of News that answers a request of tundish ci.
const Answer = "answer"

// FoundClosed is the Reason of a Closed event if the host exited without running a hook. The event
// has the time at which that was noticed, and the session ended some time before.
const FoundClosed = "found closed"

// Event is one line of the history. Fields that do not apply to its kind are empty. A stored event
// has no text of mail and no command line (LOG-2).
type Event struct {
	At    time.Time `json:"-"`
	Kind  Kind      `json:"kind"`
	Agent string    `json:"agent,omitempty"` // the name of the session; empty if the event concerns none, or all

	Host   string      `json:"host,omitempty"` // as in pull --hook
	Folder string      `json:"folder,omitempty"`
	Queue  string      `json:"queue,omitempty"`
	Repo   string      `json:"repo,omitempty"`
	Branch string      `json:"branch,omitempty"`
	Commit string      `json:"commit,omitempty"`
	Pull   int         `json:"pull,omitempty"`
	Forge  forges.Kind `json:"forge,omitempty"` // selects the words for news

	Items  []int64   `json:"items,omitempty"`  // the ids of the mail that it is about
	Reason string    `json:"reason,omitempty"` // a few fixed words, such as "usage limit"
	Cause  string    `json:"cause,omitempty"`  // why the mail came again, as in receipts.Cause; empty for new mail
	Detail string    `json:"detail,omitempty"` // an error or a name, which others may have written
	Until  time.Time `json:"until,omitzero"`   // when a pause or a blocker ends by itself
}

// IsAboutBranch reports whether the poller records events of this kind.
func (k Kind) IsAboutBranch() bool { return k == Checks || k == Review || k == News }

// HasAgentAsSubject reports whether the event's sentence is meant to follow the agent's name. Other
// sentences have a subject of their own.
func (e Event) HasAgentAsSubject() bool {
	if e.Kind == Pushed {
		return e.Reason != Indirect
	}
	return slices.Contains([]Kind{Started, Closed, Woken, Notice, Delivered, Held, TurnFailed, GivenUp, Message}, e.Kind)
}

// IsState reports whether events of this kind describe a lasting condition, which several processes
// may report in turn.
func (k Kind) IsState() bool { return k == Held || k == TurnFailed || k == Failed }

// IsTrouble reports whether an event describes something that has gone wrong.
func (e Event) IsTrouble() bool {
	isRedBuild := e.Kind == Checks && e.Reason == checksFailed
	isFailedWork := e.Kind == JobDied || e.Kind == RunEnded && e.Reason == RunFailed
	return e.Kind == Failed || e.Kind == TurnFailed || e.Kind == GivenUp || isRedBuild || isFailedWork
}

// Repeats reports whether an event describes the same lasting condition as an earlier one (LOG-3).
func (e Event) Repeats(earlier Event) bool {
	sameSubject := e.Kind == earlier.Kind && e.Agent == earlier.Agent && slices.Equal(e.Items, earlier.Items)
	sameCause := e.Reason == earlier.Reason && e.Detail == earlier.Detail && e.Until.Unix() == earlier.Until.Unix()
	return e.Kind.IsState() && sameSubject && sameCause
}

// Package outage tells a receiver's outage from the trouble of one prompt or session, and so decides which
// given-up prompts a worker verifies again (OUT-14.8, OUT-14.9).
//
// A silence is the time between two answers of a receiver. A prompt that fails all alone during one may have met an
// outage, or may crash the receiver. Nothing tells those apart, so the prompt gets a second chance, but no third.
package outage

import (
	"maps"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

const (
	// outageFailures is how many failures in a row make an outage. Any busy service has single ones.
	outageFailures = 3
	// ownFaultFailures is how many of a prompt's failures in a row must each follow an answer about another prompt
	// before they count as its own fault. The first may be a call that has hung since an outage.
	ownFaultFailures = 2
	// forgetInterval is how often a Receiver looks for records that are older than MaxAge.
	forgetInterval = time.Hour
)

// Recovery says which given-up prompts of a workspace deserve another verification. The zero value means none.
type Recovery struct {
	IsFirstContact bool            // all do, because the worker cannot know of outages before its start
	EndsOutage     bool            // all do
	Suspects       map[string]bool // the ids of those that get their second chance
}

// CoversAll reports whether the recovery concerns the whole workspace.
func (r Recovery) CoversAll() bool { return r.IsFirstContact || r.EndsOutage }

// Covers reports whether the recovery concerns the prompt with the given id.
func (r Recovery) Covers(id string) bool { return r.CoversAll() || r.Suspects[id] }

// IsEmpty reports whether the recovery concerns no prompt.
func (r Recovery) IsEmpty() bool { return !r.CoversAll() && len(r.Suspects) == 0 }

// Plus returns a recovery that covers both. Like append, it may reuse the storage of r.
func (r Recovery) Plus(other Recovery) Recovery {
	r.IsFirstContact = r.IsFirstContact || other.IsFirstContact
	r.EndsOutage = r.EndsOutage || other.EndsOutage
	if r.Suspects == nil {
		r.Suspects = map[string]bool{}
	}
	maps.Copy(r.Suspects, other.Suspects)
	return r
}

// Receiver is what one worker has seen of a workspace's receiver. It is not safe for concurrent use.
type Receiver struct {
	silence     int64                     // the number of the present silence, which is that of the answers so far
	failedSends int                       // those of this silence that point to an outage
	suspects    map[string]bool           // the prompts that get their second chance when this silence ends
	prompts     map[string]failingPrompt  // by id
	sessions    map[string]failingSession // by id
	forgotAt    time.Time
}

// failingPrompt is a prompt whose last send, verification or query has failed.
type failingPrompt struct {
	failedAt        time.Time
	lastSilence     int64 // in which it last failed
	loneFailures    int   // the failures in a row that each followed an answer about another prompt
	failedQueries   int   // to the ledger, in a row
	hadSecondChance bool
}

// failingSession is a session that has had no answer since one of its sends failed.
type failingSession struct {
	failedAt     time.Time
	firstSilence int64 // in which it began to fail
}

// NewReceiver returns a receiver with which the worker has had no contact.
func NewReceiver() *Receiver {
	return &Receiver{suspects: map[string]bool{}, prompts: map[string]failingPrompt{}, sessions: map[string]failingSession{}}
}

// Sent records the outcome of a send. e is the prompt as it was during the send.
func (r *Receiver) Sent(e outbox.Entry, outcome outbox.Outcome, now time.Time) Recovery {
	switch outcome { // the other outcomes do not say whether the receiver can be reached
	case outbox.Delivered:
		return r.answered(e)
	case outbox.TransientOutcome, outbox.UnknownOutcome:
		r.promptFailed(e.ID, now)
		if isRepeatedCrash := e.Unknown && outcome == outbox.UnknownOutcome; !isRepeatedCrash {
			r.sessionFailed(e.SessionID, now)
		}
	}
	return Recovery{}
}

// Verified records whether the verifier has given a clear answer about a prompt.
func (r *Receiver) Verified(e outbox.Entry, isConclusive bool, now time.Time) Recovery {
	if isConclusive {
		return r.answered(e)
	}
	r.promptFailed(e.ID, now)
	return Recovery{}
}

// Queried records whether the ledger has answered about a prompt. An answer ends a silence only if the last query
// about that same prompt has failed, because a ledger may work while sends do not.
func (r *Receiver) Queried(e outbox.Entry, isAnswered bool, now time.Time) Recovery {
	if !isAnswered {
		r.promptFailed(e.ID, now)
		prompt := r.prompts[e.ID]
		prompt.failedQueries++
		r.prompts[e.ID] = prompt
		return Recovery{}
	}

	failedQueries := r.prompts[e.ID].failedQueries
	if failedQueries == 0 {
		return Recovery{}
	}
	for id, prompt := range r.prompts { // the ledger returns once, and not once for each prompt
		prompt.failedQueries = 0
		r.prompts[id] = prompt
	}

	recovery := r.endSilence()
	recovery.EndsOutage = recovery.EndsOutage || failedQueries >= outageFailures
	return recovery
}

// Restarted records that a recovery has given a prompt a new round of verifications.
func (r *Receiver) Restarted(id string, cause Recovery) {
	prompt, isKnown := r.prompts[id]
	if isKnown && !cause.EndsOutage {
		prompt.hadSecondChance = true
		r.prompts[id] = prompt
		delete(r.suspects, id)
	}
}

func (r *Receiver) answered(e outbox.Entry) Recovery {
	delete(r.prompts, e.ID)
	delete(r.suspects, e.ID)
	delete(r.sessions, e.SessionID)
	return r.endSilence()
}

func (r *Receiver) endSilence() Recovery {
	recovery := Recovery{IsFirstContact: r.silence == 0, EndsOutage: r.failedSends >= outageFailures}
	if len(r.suspects) > 0 {
		recovery.Suspects = r.suspects
		r.suspects = map[string]bool{}
	}

	r.silence++
	r.failedSends = 0
	return recovery
}

func (r *Receiver) promptFailed(id string, now time.Time) {
	r.forgetOldFailures(now)

	prompt, hasFailedBefore := r.prompts[id]
	if hasFailedBefore && prompt.lastSilence != r.silence {
		prompt.loneFailures++
	} else {
		prompt.loneFailures = 0
	}
	prompt.failedAt = now
	prompt.lastSilence = r.silence
	r.prompts[id] = prompt

	if !prompt.hadSecondChance && prompt.loneFailures < ownFaultFailures {
		r.suspects[id] = true
	}
}

// sessionFailed counts a failed send toward an outage, unless its session was already failing when the receiver
// last answered.
func (r *Receiver) sessionFailed(id string, now time.Time) {
	session, isFailing := r.sessions[id]
	if !isFailing {
		session.firstSilence = r.silence
	}
	session.failedAt = now
	r.sessions[id] = session

	if session.firstSilence == r.silence {
		r.failedSends++
	}
}

// forgetOldFailures bounds the memory, because a worker never hears that a prompt was dismissed, or delivered by another.
func (r *Receiver) forgetOldFailures(now time.Time) {
	if now.Sub(r.forgotAt).Abs() < forgetInterval {
		return
	}
	r.forgotAt = now

	maps.DeleteFunc(r.sessions, func(_ string, session failingSession) bool { return now.Sub(session.failedAt) > MaxAge })
	for id, prompt := range r.prompts {
		if now.Sub(prompt.failedAt) > MaxAge {
			delete(r.prompts, id)
			delete(r.suspects, id)
		}
	}
}

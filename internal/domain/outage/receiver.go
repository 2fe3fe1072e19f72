// Package outage tells a receiver's outage from the trouble of one prompt or session, and so decides which
// given-up prompts a worker verifies again (OUT-14.8, OUT-14.9).
//
// A silence is the time between two answers of a receiver. A prompt that fails all alone during one may have met an
// outage, or may crash the receiver. Nothing tells those apart, so the prompt gets a second chance. It gets a last one
// when its own session answers, because that session alone may have been down. A prompt whose sends keep
// taking the receiver down gains nothing from outages.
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
	// crashRepeats is how often a prompt that may crash its receiver is sent again if no outage was seen.
	crashRepeats = 3
	// provenCrashes is how many outages must begin with a prompt's unanswered send before it counts as their cause.
	provenCrashes = 3
	// crashWindow is how long after the first failure of a silence a send may have been cut by the same crash.
	crashWindow = time.Second
	// forgetInterval is how often a Receiver looks for records that are older than MaxAge.
	forgetInterval = time.Hour
)

// Recovery says which given-up prompts of a workspace deserve another verification. The zero value means none.
type Recovery struct {
	IsFirstContact bool            // all do, because the worker cannot know of outages before its start
	EndsOutage     bool            // all do
	Suspects       map[string]bool // the ids of those that get their second chance
	InSession      map[string]bool // the ids of those whose own session has answered
}

// CoversAll reports whether the recovery concerns the whole workspace.
func (r Recovery) CoversAll() bool { return r.IsFirstContact || r.EndsOutage }

// Covers reports whether the recovery concerns the prompt with the given id.
func (r Recovery) Covers(id string) bool { return r.CoversAll() || r.Suspects[id] || r.InSession[id] }

// IsEmpty reports whether the recovery concerns no prompt.
func (r Recovery) IsEmpty() bool {
	return !r.CoversAll() && len(r.Suspects) == 0 && len(r.InSession) == 0
}

// Plus returns a recovery that covers both. Like append, it may reuse the storage of r.
func (r Recovery) Plus(other Recovery) Recovery {
	r.IsFirstContact = r.IsFirstContact || other.IsFirstContact
	r.EndsOutage = r.EndsOutage || other.EndsOutage
	r.Suspects = addAll(r.Suspects, other.Suspects)
	r.InSession = addAll(r.InSession, other.InSession)
	return r
}

// addAll adds more to ids, which may be nil, and returns the result.
func addAll(ids, more map[string]bool) map[string]bool {
	if ids == nil {
		return maps.Clone(more)
	}
	maps.Copy(ids, more)
	return ids
}

// Receiver is what one worker has seen of a workspace's receiver. It is not safe for concurrent use.
type Receiver struct {
	silence     int64                      // the number of the present silence, which is that of the answers so far
	failedSends int                        // those of this silence that point to an outage
	failedSince time.Time                  // when the first send of this silence failed; zero if none has
	firstCut    map[string]bool            // the prompts whose unanswered sends began this silence
	suspects    map[string]bool            // the prompts that get their second chance when this silence ends
	prompts     map[string]failingPrompt   // by id
	sessions    map[string]failingSession  // by id
	bySession   map[string]map[string]bool // the prompts that get their last chance when their session answers
	forgotAt    time.Time
}

// failingPrompt is a prompt whose last send, verification or query has failed.
type failingPrompt struct {
	failedAt        time.Time
	lastSilence     int64 // in which it last failed
	loneFailures    int   // the failures in a row that each followed an answer about another prompt
	failedQueries   int   // to the ledger, in a row
	crashes         int   // the outages in a row that began with its unanswered send
	hadSecondChance bool
	hadLastChance   bool
	isUnanswered    bool // its last send had an unknown outcome
	session         string
}

// failingSession is a session that has had no answer since one of its sends failed.
type failingSession struct {
	failedAt     time.Time
	firstSilence int64 // in which it began to fail
}

// NewReceiver returns a receiver with which the worker has had no contact.
func NewReceiver() *Receiver {
	return &Receiver{
		firstCut:  map[string]bool{},
		suspects:  map[string]bool{},
		prompts:   map[string]failingPrompt{},
		sessions:  map[string]failingSession{},
		bySession: map[string]map[string]bool{},
	}
}

// Sent records the outcome of a send. e is the prompt as it was during the send.
func (r *Receiver) Sent(e outbox.Entry, outcome outbox.Outcome, now time.Time) Recovery {
	switch outcome { // the other outcomes do not say whether the receiver can be reached
	case outbox.Delivered:
		return r.answered(e)
	case outbox.TransientOutcome, outbox.UnknownOutcome:
		r.promptFailed(e, now)
		prompt := r.prompts[e.ID]
		prompt.isUnanswered = outcome == outbox.UnknownOutcome
		r.prompts[e.ID] = prompt
		r.sendFailed(e.ID, now)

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
	r.promptFailed(e, now)
	return Recovery{}
}

// Queried records whether the ledger has answered about a prompt. An answer ends a silence only if the last query
// about that same prompt has failed, because a ledger may work while sends do not.
func (r *Receiver) Queried(e outbox.Entry, isAnswered bool, now time.Time) Recovery {
	if !isAnswered {
		r.promptFailed(e, now)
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

// CauseFor returns what a recovery means for one prompt. An outage is no reason to resend a prompt that causes outages.
func (r *Receiver) CauseFor(id string, recovery Recovery) Recovery {
	recovery.EndsOutage = recovery.EndsOutage && r.prompts[id].crashes < provenCrashes
	return recovery
}

// SkippedRepeats returns how many of the limit's repeats to an idempotent receiver a recovery withholds from a prompt.
func (r *Receiver) SkippedRepeats(id string, cause Recovery, limit int) int {
	if cause.EndsOutage || !r.prompts[id].isUnanswered {
		return 0
	}
	return max(0, limit-crashRepeats)
}

// Restarted records that a recovery has given a prompt a new round of verifications.
func (r *Receiver) Restarted(id string, cause Recovery) {
	prompt, isKnown := r.prompts[id]
	if isKnown && !cause.EndsOutage {
		prompt.hadSecondChance = true
		prompt.hadLastChance = prompt.hadLastChance || cause.InSession[id]
		r.prompts[id] = prompt
		r.withdrawChances(id)
	}
}

// withdrawChances keeps the next answer from restarting a prompt, unless that fails again first.
func (r *Receiver) withdrawChances(id string) {
	delete(r.suspects, id)

	session := r.prompts[id].session
	delete(r.bySession[session], id)
	if len(r.bySession[session]) == 0 {
		delete(r.bySession, session)
	}
}

func (r *Receiver) answered(e outbox.Entry) Recovery {
	r.withdrawChances(e.ID)
	delete(r.prompts, e.ID)
	delete(r.sessions, e.SessionID)

	recovery := r.endSilence()
	recovery.InSession = r.bySession[e.SessionID]
	delete(r.bySession, e.SessionID)
	return recovery
}

func (r *Receiver) endSilence() Recovery {
	recovery := Recovery{IsFirstContact: r.silence == 0, EndsOutage: r.failedSends >= outageFailures}
	if len(r.suspects) > 0 {
		recovery.Suspects = r.suspects
		r.suspects = map[string]bool{}
	}

	for id := range r.firstCut {
		if prompt, isFailing := r.prompts[id]; isFailing && recovery.EndsOutage {
			prompt.crashes++
			r.prompts[id] = prompt
		}
	}
	clear(r.firstCut)

	r.silence++
	r.failedSends = 0
	r.failedSince = time.Time{}
	return recovery
}

func (r *Receiver) promptFailed(e outbox.Entry, now time.Time) {
	r.forgetOldFailures(now)

	prompt, hasFailedBefore := r.prompts[e.ID]
	if hasFailedBefore && prompt.lastSilence != r.silence {
		prompt.loneFailures++
	} else {
		prompt.loneFailures = 0
	}
	prompt.failedAt = now
	prompt.lastSilence = r.silence
	prompt.session = e.SessionID
	r.prompts[e.ID] = prompt

	if !prompt.hadSecondChance && prompt.loneFailures < ownFaultFailures {
		r.suspects[e.ID] = true
	}
	if !prompt.hadLastChance {
		if r.bySession[e.SessionID] == nil {
			r.bySession[e.SessionID] = map[string]bool{}
		}
		r.bySession[e.SessionID][e.ID] = true
	}
}

// sendFailed notes whether a failed send may have crashed the receiver, or has met one that was already down.
func (r *Receiver) sendFailed(id string, now time.Time) {
	if r.failedSince.IsZero() {
		r.failedSince = now
	}

	prompt := r.prompts[id]
	if prompt.isUnanswered && now.Sub(r.failedSince) <= crashWindow {
		r.firstCut[id] = true
		return
	}

	delete(r.firstCut, id)
	if prompt.crashes < provenCrashes { // afterward, it may meet an outage that it or another such prompt has caused
		prompt.crashes = 0
		r.prompts[id] = prompt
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
			r.withdrawChances(id)
			delete(r.prompts, id)
		}
	}
}

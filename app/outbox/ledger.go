package outbox

import (
	"context"
	"errors"

	"github.com/tundish-go/tundish/domain/outbox"
)

// ask asks the ledger about the last attempt that has certainly failed, and the next
// one. An earlier attempt that the receiver may have takes the place of the first.
func (s *Service) ask(ctx context.Context, route Route, e Entry) outbox.Ledger {
	last, outcome := s.askEarlier(ctx, route, e)
	if outcome == outbox.Definitive {
		last = s.probe(ctx, route, e, e.FailedNo)
	}
	l := outbox.Ledger{Last: last}
	if !l.Last.Failed {
		l.Next = s.probe(ctx, route, e, e.FailedNo+1)
	}
	s.ledgerContact(e, !l.Indeterminate())
	return l
}

// askEarlier asks about the attempts that an earlier release may have skipped.
func (s *Service) askEarlier(ctx context.Context, route Route, e Entry) (outbox.Answer, outbox.Outcome) {
	if route.Ledger == nil {
		return outbox.Answer{}, outbox.Definitive
	}
	return e.Earlier(func(attempt int) outbox.Answer { return s.probe(ctx, route, e, attempt) })
}

// sendUnlessAdmitted is send, unless the receiver may have an earlier attempt (OUT-14.5).
func (j *job) sendUnlessAdmitted(ctx context.Context) error {
	switch _, outcome := j.s.askEarlier(ctx, j.route, j.entry); outcome {
	case outbox.Delivered:
		return nil
	case outbox.PriorPending:
		return &outbox.PriorAttemptPendingError{}
	case outbox.TransientOutcome:
		return outbox.Transient(errors.New("the ledger could not be asked about earlier attempts"))
	}
	return j.send(ctx)
}

func (s *Service) probe(ctx context.Context, route Route, e Entry, attempt int) (a outbox.Answer) {
	if ctx.Err() != nil {
		return outbox.Answer{Failed: true}
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.ProbeTimeout)
	defer cancel()
	var state string
	err := s.call(ctx, call{"the ledger", e.Lane()}, func() (err error) {
		state, err = route.Ledger(ctx, e.WorkspaceID, e.SessionID, e.ID, uint32(attempt))
		return err
	}, nil)
	if err != nil { // otherwise it may still write to it
		s.log.Warn("the ledger could not be asked", "entry", e.ID, "attempt", attempt, "err", err)
		return outbox.Answer{Failed: true}
	}
	if a.State = state; !a.Known() {
		s.log.Warn("the ledger returned an unknown state", "entry", e.ID, "attempt", attempt, "state", a.State)
	}
	return a
}

// ledgerContact records whether the ledger has answered about an entry. An answer counts
// as the receiver's return only after the same question has failed. A ledger that answers
// all along would otherwise restart verifications for ever (OUT-14.4).
func (s *Service) ledgerContact(e Entry, ok bool) {
	s.mu.Lock()
	back := ok && s.unanswered[e.WorkspaceID] == e.ID
	if back {
		delete(s.unanswered, e.WorkspaceID)
	} else if !ok {
		s.unanswered[e.WorkspaceID] = e.ID
	}
	s.mu.Unlock()
	if back || !ok {
		s.contact(e.WorkspaceID, ok)
	}
}

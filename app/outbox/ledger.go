package outbox

import (
	"context"
	"errors"

	"github.com/tundish-go/tundish/domain/outbox"
)

// queryLedger asks the ledger about the last attempt that has certainly failed, and the next
// one. An earlier attempt that the receiver may have takes the place of the first.
func (s *Service) queryLedger(ctx context.Context, route Route, e Entry) outbox.Ledger {
	last, outcome := s.queryEarlierAttempts(ctx, route, e)
	if outcome == outbox.Definitive {
		last = s.queryAttempt(ctx, route, e, e.FailedNo)
	}
	l := outbox.Ledger{Last: last}
	if !l.Last.Failed {
		l.Next = s.queryAttempt(ctx, route, e, e.FailedNo+1)
	}
	s.recordLedgerContact(e, !l.Indeterminate())
	return l
}

// queryEarlierAttempts asks about the attempts that an earlier release may have skipped.
func (s *Service) queryEarlierAttempts(ctx context.Context, route Route, e Entry) (outbox.Answer, outbox.Outcome) {
	if route.Ledger == nil {
		return outbox.Answer{}, outbox.Definitive
	}
	return e.Earlier(func(attempt int) outbox.Answer { return s.queryAttempt(ctx, route, e, attempt) })
}

// sendUnlessAdmitted is send, unless the receiver may have an earlier attempt (OUT-14.5).
func (j *job) sendUnlessAdmitted(ctx context.Context) error {
	switch _, outcome := j.s.queryEarlierAttempts(ctx, j.route, j.entry); outcome {
	case outbox.Delivered:
		return nil
	case outbox.PriorPending:
		return &outbox.PriorAttemptPendingError{}
	case outbox.TransientOutcome:
		return outbox.Transient(errors.New("the ledger could not be asked about earlier attempts"))
	}
	return j.send(ctx)
}

func (s *Service) queryAttempt(ctx context.Context, route Route, e Entry, attempt int) (a outbox.Answer) {
	if ctx.Err() != nil {
		return outbox.Answer{Failed: true}
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.ProbeTimeout)
	defer cancel()
	var state string
	err := s.runCallback(ctx, callback{"the ledger", e.Lane()}, func() (err error) {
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

// recordLedgerContact records whether the ledger has answered about an entry. An answer counts
// as the receiver's return only after the same question has failed. A ledger that answers
// all along would otherwise restart verifications for ever (OUT-14.4).
func (s *Service) recordLedgerContact(e Entry, answered bool) {
	s.mu.Lock()
	recovered := answered && s.failedLedgerQuery[e.WorkspaceID] == e.ID
	if recovered {
		delete(s.failedLedgerQuery, e.WorkspaceID)
	} else if !answered {
		s.failedLedgerQuery[e.WorkspaceID] = e.ID
	}
	s.mu.Unlock()
	if recovered || !answered {
		s.recordContact(e.WorkspaceID, answered)
	}
}

package outbox

// withNextAttemptNo returns a pending entry with the number of its next send. Only a send that has
// certainly failed uses up its number, so an outage does not (OUT-13.1).
//
// Earlier releases stored a transient failure as FailedNo. If Attempts counts no failure,
// the last number was such a one, and it is used again.
func (e Entry) withNextAttemptNo() Entry {
	switch {
	case e.AttemptNo > e.FailedNo:
	case e.AttemptNo > 0 && e.Attempts == 0 && e.TransientFails > 0:
		e.FailedNo--
	default:
		e.AttemptNo++
	}
	return e
}

// Earlier asks the ledger about the attempts that an earlier release may have numbered
// during an outage, because the receiver may have admitted any of them (OUT-14.5). It asks
// nothing if the entry's counts account for its numbers.
//
// It returns the first answer that speaks against another send, and what that means for
// one: Delivered, PriorPending, or TransientOutcome if the ledger could not be asked.
//
// Only the worker of package app/outbox needs it. It stays exported because it was released.
// Definitive means that there is no such answer.
func (e Entry) Earlier(ask func(attempt int) Answer) (Answer, Outcome) {
	if e.TransientFails == 0 || max(e.FailedNo, e.AttemptNo-1) <= e.Attempts {
		return Answer{}, Definitive
	}
	for attempt := max(1, e.AttemptNo-e.TransientFails-e.Attempts); attempt <= e.AttemptNo; attempt++ {
		switch answer := ask(attempt); {
		case answer.Failed:
			return answer, TransientOutcome
		case answer.admitted():
			return answer, Delivered
		case answer.undecided():
			return answer, PriorPending
		}
	}
	return Answer{}, Definitive
}

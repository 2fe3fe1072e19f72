package outbox

// withNextAttemptNo returns a pending entry with AttemptNo set for its next send. The number
// advances only after a send has certainly failed. After a transient failure, when the receiver was
// unavailable, the same number is used again (OUT-13.1).
//
// In an entry that a release before 1d0d1505 has stored, FailedNo can also name a transient failure. If Attempts is 0,
// FailedNo must stem from such a transient failure, so that number is used again too.
func (e Entry) withNextAttemptNo() Entry {
	switch {
	case e.AttemptNo > e.FailedNo: // the last number is not used up
	case e.AttemptNo > 0 && e.Attempts == 0 && e.TransientFails > 0:
		e.FailedNo-- // frees the last number again
	default:
		e.AttemptNo++
	}
	return e
}

// Earlier checks whether the receiver accepted an earlier attempt to send the entry. Releases before commit 1d0d1505
// advanced the attempt number even while the receiver was unavailable, so the receiver may have admitted any of those
// attempts (OUT-14.5). Earlier calls ask to query the ledger about each such number. It makes no queries if the
// recorded failures account for all the numbers used.
//
// Earlier stops at the first answer that makes another send unsafe, and returns that answer with an outcome: Delivered
// if the attempt was admitted, PriorPending if the receiver has not decided yet, or TransientOutcome if the query
// failed. If there is no such answer, the outcome is Definitive.
func (e Entry) Earlier(ask func(attempt int) Answer) (Answer, Outcome) {
	usedUp := max(e.FailedNo, e.AttemptNo-1)
	failuresExplainAll := usedUp <= e.Attempts
	if e.TransientFails == 0 || failuresExplainAll {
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

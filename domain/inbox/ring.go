package inbox

import (
	"cmp"
	"slices"
)

// Question is a message whose sender waits for the answer.
type Question struct {
	ID             int64
	From, To, Text string
}

// Ring returns the shortest chain of questions through which reader waits for asker, or nil
// if there is none. The first is from reader, and the last is to asker. If asker waited for
// reader too, nobody could go on. open returns the open questions to an agent (SES-13).
//
// sole maps each role that only one session reads to that session. Who waits for such a role
// waits for the session.
func Ring(asker, reader string, sole map[string]string, open func(to string) ([]Question, error)) ([]Question, error) {
	reader = cmp.Or(sole[reader], reader)
	chains := map[string][]Question{asker: nil}
	for next := []string{asker}; len(next) > 0 && chains[reader] == nil; next = next[1:] {
		for role, session := range sole {
			if _, seen := chains[role]; !seen && session == next[0] {
				chains[role], next = chains[session], slices.Insert(next, 1, role)
			}
		}
		questions, err := open(next[0])
		if err != nil {
			return nil, err
		}
		for _, q := range questions {
			if _, seen := chains[q.From]; !seen {
				chains[q.From] = append([]Question{q}, chains[q.To]...)
				next = append(next, q.From)
			}
		}
	}
	return chains[reader], nil
}

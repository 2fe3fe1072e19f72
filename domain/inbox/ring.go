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
	for frontier := []string{asker}; len(frontier) > 0 && chains[reader] == nil; frontier = frontier[1:] {
		for role, session := range sole {
			if _, seen := chains[role]; !seen && session == frontier[0] {
				chains[role], frontier = chains[session], slices.Insert(frontier, 1, role)
			}
		}
		questions, err := open(frontier[0])
		if err != nil {
			return nil, err
		}
		for _, q := range questions {
			if _, seen := chains[q.From]; !seen {
				chains[q.From] = append([]Question{q}, chains[q.To]...)
				frontier = append(frontier, q.From)
			}
		}
	}
	return chains[reader], nil
}

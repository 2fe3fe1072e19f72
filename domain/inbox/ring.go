package inbox

import (
	"cmp"
	"slices"
)

// Question is a message whose sender is waiting for the answer.
type Question struct {
	ID             int64
	From, To, Text string
}

// Ring detects a deadlock between agents that wait for each other's answers (SES-13). It is called when asker is about
// to wait for reader. It returns the shortest chain of open questions through which reader is already waiting for
// asker, or nil if there is none. The first question is from reader, and the last is to asker. openQuestions returns
// the open questions addressed to an agent.
//
// A role is a name that several sessions can share. If only one session reads a role's mail, sole
// maps the role to that session's name, and waiting for the role counts as waiting for the session.
func Ring(asker, reader string, sole map[string]string, openQuestions func(to string) ([]Question, error)) ([]Question, error) {
	reader = cmp.Or(sole[reader], reader)

	// This is a breadth-first search from asker. chains has, for each agent that was reached, the
	// questions through which it waits for asker.
	chains := map[string][]Question{asker: nil}
	for frontier := []string{asker}; len(frontier) > 0 && chains[reader] == nil; frontier = frontier[1:] {
		for role, session := range sole {
			if _, seen := chains[role]; !seen && session == frontier[0] {
				chains[role], frontier = chains[session], slices.Insert(frontier, 1, role)
			}
		}

		questions, err := openQuestions(frontier[0])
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

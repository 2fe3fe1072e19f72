package inbox

// Question is a message whose sender waits for the answer.
type Question struct {
	ID             int64
	From, To, Text string
}

// Ring returns the shortest chain of questions through which reader waits for asker, or nil
// if there is none. The first is from reader, and the last is to asker. If asker waited for
// reader too, nobody could go on. open returns the open questions to an agent (SES-13).
func Ring(asker, reader string, open func(to string) ([]Question, error)) ([]Question, error) {
	chains := map[string][]Question{asker: nil}
	for next := []string{asker}; len(next) > 0 && chains[reader] == nil; next = next[1:] {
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

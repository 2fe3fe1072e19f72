package web

import "fmt"

// notice tells the user what an action has done, and to what (WEB-3.10). Its texts are not escaped.
type notice struct {
	Text     string
	Notes    []string // warnings, in the words of the commands
	Closed   []int64  // the messages that "Undo" opens again
	IsRepeat bool     // the form had been submitted before, and did nothing this time
}

func noticef(format string, args ...any) notice { return notice{Text: fmt.Sprintf(format, args...)} }

// with returns the notice with more notes.
func (n notice) with(notes ...string) notice {
	n.Notes = append(n.Notes, notes...)
	return n
}

// Fades reports whether the notice only confirms an action, and so disappears by itself (WEB-3.8).
func (n notice) Fades() bool { return len(n.Notes) == 0 && len(n.Closed) == 0 && !n.IsRepeat }

// Undo returns the button that reverses the action of the page's notice, or nil if there is none.
func (p page) Undo() *button {
	if len(p.Notice.Closed) == 0 {
		return nil
	}
	undo := p.Button("undo", "Undo").staying()
	for _, id := range p.Notice.Closed {
		undo.Fields = append(undo.Fields, "item", toString(id))
	}
	return &undo
}

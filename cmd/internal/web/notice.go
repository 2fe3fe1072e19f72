package web

import "fmt"

// notice tells the user what an action has done, and to what (WEB-3.10). Its texts are not escaped.
type notice struct {
	Text     string
	Notes    []string // warnings, in the words of the commands
	IsRepeat bool     // the form had been submitted before, and did nothing this time
	undo     reversal // zero if the action cannot be undone
}

// reversal is the form that undoes an action. Its one field names the same targets.
type reversal struct {
	action, field string
	targets       []string
}

func noticef(format string, args ...any) notice { return notice{Text: fmt.Sprintf(format, args...)} }

// with returns the notice with more notes.
func (n notice) with(notes ...string) notice {
	n.Notes = append(n.Notes, notes...)
	return n
}

// Fades reports whether the notice only confirms an action, and so disappears by itself (WEB-3.8).
func (n notice) Fades() bool { return len(n.Notes) == 0 && n.undo.action == "" && !n.IsRepeat }

// Undo returns the button that reverses the action of the page's notice, or nil if there is none.
func (p page) Undo() *button {
	reverse := p.Notice.undo
	if reverse.action == "" {
		return nil
	}
	undo := p.Button(reverse.action, "Undo")
	for _, target := range reverse.targets {
		undo = undo.With(reverse.field, target)
	}
	return &undo
}

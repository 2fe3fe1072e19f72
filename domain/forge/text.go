package forge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/quote"
)

const (
	maxText   = 3000 // bytes of a mail's text (WATCH-7)
	maxNames  = 1500 // bytes of it for the names of red checks
	maxName   = 200  // bytes of a name in Mail.Jobs
	maxCauses = 3    // red checks whose cause is quoted
	minQuote  = 300  // bytes below which a quotation is of no use
)

func (l Look) mail(kind, url string, wake bool, text string) Mail {
	return Mail{Kind: kind, Repo: l.Repo, Branch: l.Branch, SHA: l.Head, URL: url, Wake: wake, Text: cut(l.Repo+": "+text, maxText)}
}

// room returns how many bytes a mail has left after text.
func (l Look) room(text string) int { return maxText - len(l.Repo+": ") - len(text) }

func (l Look) place() string { return fmt.Sprintf("on %s at %.7s", quote.Name(l.Branch), l.Head) }

func (l Look) pullMail(kind string, p Pull, what string) Mail {
	m := l.mail(kind, p.URL, kind != "closed", fmt.Sprintf("pull request #%d (%s) %s. %s", p.Number, quote.Name(l.Branch), what, quote.Address(p.URL)))
	m.SHA, m.Pull = p.Head, p.Number
	return m
}

// queueMail names the checks that have failed in the merge queue, if any are known.
func (l Look) queueMail(p Pull) Mail {
	m := l.pullMail("dequeued", p, "was taken out of the merge queue, and is not merged")
	var red []Check
	if p.QueueChecks != nil {
		red = slices.DeleteFunc(p.QueueChecks(), func(c Check) bool { return c.Result != Red })
	}
	if len(red) > 0 {
		m.Text, m.Jobs = failures(m.Text+"\n", "in the queue, together with "+quote.Name(p.Base), red)
	}
	return m
}

func (l Look) failureMail(red []Check, wake bool) Mail {
	m := l.mail("failed", cmp.Or(red[0].URL, l.URL), wake, "")
	m.Text, m.Jobs = failures(m.Text, l.place(), red)
	return m
}

// failures adds the names of the red checks and their logs to a text, and fills the rest of a
// mail with causes (WATCH-7).
func failures(text, place string, red []Check) (_ string, names []string) {
	var shownNames, logs []string
	var quoted []Check
	for _, c := range red {
		name := cut(domain.Escape(c.Name), maxName)
		if slices.Contains(names, name) {
			continue // the same job, for the push and for the pull request
		}
		c.Name = quote.Name(c.Name)
		names, shownNames = append(names, name), append(shownNames, c.Name)
		if len(quoted) == maxCauses {
			continue
		}
		quoted = append(quoted, c)
		if log := cmp.Or(domain.Escape(c.Command), quote.Address(c.URL)); log != "" {
			logs = append(logs, "\nLog: "+log)
		}
	}
	text += nameList(shownNames) + " failed " + place + "." + strings.Join(logs, "")
	causes := distinct(quoted, maxText-len(text))
	causes = causes[:min(len(causes), max(1, (maxText-len(text))/(2*minQuote)))]
	for i, c := range causes {
		text += c.explain((maxText - len(text)) / (len(causes) - i))
	}
	return cut(text, maxText), names
}

func nameList(names []string) string {
	size := 0
	for i, name := range names {
		if size += len(name + ", "); size > maxNames {
			return fmt.Sprintf("%s and %d more", strings.Join(names[:i], ", "), len(names)-i)
		}
	}
	return strings.Join(names, ", ")
}

// cause is a red check with its explanation. Its name lists all checks that have failed alike.
type cause struct {
	Check
	text string
}

// distinct returns each cause once, in the size that it can have if it is the only one (WATCH-7.3).
func distinct(red []Check, room int) (causes []cause) {
	for _, c := range red {
		room -= len(c.Name + ", ")
	}
	for _, c := range red {
		next := cause{Check: c}
		next.text = next.read(room + len(c.Name+", ") - len(next.title()+":"))
		same := slices.IndexFunc(causes, func(o cause) bool { return o.Step == c.Step && o.TimedOut == c.TimedOut && repeats(next.text, o.text) })
		if same >= 0 {
			causes[same].Name += ", " + c.Name
		} else {
			causes = append(causes, next)
		}
	}
	return causes
}

// repeats reports whether a cause adds little to another: no failure, and at most a fifth of
// its bytes. Numbers don't count, because times and versions differ within a matrix.
func repeats(cause, other string) bool {
	letters := func(text string) string {
		return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsLetter(r) }), "") + "\n"
	}
	known, news := "\n"+letters(other), 0
	for line := range strings.SplitSeq(cause, "\n") {
		if strings.Contains(known, "\n"+letters(line)) {
			continue
		}
		if logRead(line).failure {
			return false
		}
		news += len(line)
	}
	return cause != "" && news <= len(cause)/5
}

// read returns an explanation for room bytes of a mail.
func (c cause) read(room int) string {
	limit := room - len("\n"+quote.Mark)
	if c.Cause == nil || limit <= 0 {
		return ""
	}
	return tidy(c.Cause(limit))
}

func (c cause) title() string {
	text := "\n" + c.Name + " failed"
	if c.TimedOut {
		text = "\n" + c.Name + " timed out"
	}
	if c.Step != "" {
		text += " in the step " + quote.Phrase(c.Step)
	}
	return text
}

// explain returns a paragraph about a cause, or nothing if only its name is known.
func (c cause) explain(room int) string {
	heading := c.title() + ":"
	room -= len(heading)
	if len(quote.Lines(c.text)) > room {
		c.text = cmp.Or(c.read(room), c.text) // which chooses better than a cut
	}
	switch {
	case c.text != "" && room > len("\n"+quote.Mark+"…"):
		return heading + cut(quote.Lines(c.text), room)
	case c.Step == "" && !c.TimedOut:
		return ""
	}
	return c.title() + "."
}

func tidy(text string) string { return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")) }

// cut shortens a text to size bytes, and marks the cut.
func cut(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, max(0, size-len("…"))) + "…"
}

package forge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

const (
	maxText   = 3000 // bytes of a mail's text (WATCH-7)
	maxNames  = 1500 // bytes of it for the names of red checks
	maxCauses = 3    // red checks whose cause is quoted
	minQuote  = 300  // bytes below which a quotation is of no use
)

func (l Look) mail(kind, url string, wake bool, text string) Mail {
	return Mail{Kind: kind, Repo: l.Repo, Branch: l.Branch, SHA: l.Head, URL: url, Wake: wake, Text: cut(l.Repo+": "+text, maxText)}
}

// room returns how many bytes a mail has left after text.
func (l Look) room(text string) int { return maxText - len(l.Repo+": ") - len(text) }

func (l Look) place() string { return fmt.Sprintf("on %s at %.7s", l.Branch, l.Head) }

func (l Look) pullMail(kind string, p Pull, what string) Mail {
	m := l.mail(kind, p.URL, kind == "conflict", fmt.Sprintf("pull request #%d (%s) %s. %s", p.Number, l.Branch, what, p.URL))
	m.SHA, m.Pull = p.Head, p.Number
	return m
}

// failureMail names the red checks and their logs, and fills the rest with causes (WATCH-7).
func (l Look) failureMail(red []Check, wake bool) Mail {
	var names, logs []string
	var quoted []Check
	for _, c := range red {
		if c.Name = cut(domain.Escape(c.Name), 200); slices.Contains(names, c.Name) {
			continue // the same job, for the push and for the pull request
		}
		if names = append(names, c.Name); len(quoted) == maxCauses {
			continue
		}
		quoted = append(quoted, c)
		if log := cmp.Or(c.Command, c.URL); log != "" {
			logs = append(logs, "\nLog: "+cut(domain.Escape(log), 450))
		}
	}
	text := nameList(names) + " failed " + l.place() + "." + strings.Join(logs, "")
	quoted = quoted[:min(len(quoted), max(1, l.room(text)/(2*minQuote)))]
	for i, c := range quoted {
		text += c.explain(l.room(text) / (len(quoted) - i))
	}
	m := l.mail("failed", cmp.Or(red[0].URL, l.URL), wake, text)
	m.Jobs = names
	return m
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

// explain returns a paragraph about a red check, or nothing if only its name is known.
func (c Check) explain(room int) string {
	text := "\n" + c.Name + " failed"
	if c.TimedOut {
		text = "\n" + c.Name + " timed out"
	}
	if c.Step != "" {
		text += ` in the step "` + cut(domain.Escape(c.Step), 120) + `"`
	}
	if room -= len(text + ":\n"); c.Cause != nil && room > 0 {
		if cause := tidy(c.Cause(room)); cause != "" {
			return text + ":\n" + cut(cause, room)
		}
	}
	if c.Step == "" && !c.TimedOut {
		return ""
	}
	return text + "."
}

func (p post) text(look Look, pull Pull, trusted bool) string {
	verb := "commented on"
	if p.kind == "review" {
		verb = cmp.Or(p.Verdict, "reviewed")
	}
	text := fmt.Sprintf("%s %s pull request #%d (%s). %s", cmp.Or(domain.Escape(p.Author), "a deleted account"), verb, pull.Number, look.Branch, p.URL)
	if !trusted {
		return text + " (not quoted: the author is not a collaborator, and not in watch.trust of the user's configuration)"
	}
	var parts []string
	if body := tidy(p.Body); body != "" {
		parts = append(parts, "\n"+body)
	}
	for _, line := range p.lines {
		parts = append(parts, "\n"+domain.Escape(line.Place)+": "+tidy(line.Body))
	}
	return text + fit(parts, look.room(text))
}

// fit joins parts within room bytes. It shortens the longest first, then leaves out the last.
func fit(parts []string, room int) string {
	if all := strings.Join(parts, ""); len(all) <= room {
		return all
	}
	const note = "\n[shortened, with %d more comments left out; the address above has everything]"
	room -= len(note) + len("9999")
	size := func(each int) (sum int) {
		for _, part := range parts {
			sum += min(len(part), each)
		}
		return sum
	}
	each := room
	for each > minQuote && size(each) > room {
		each -= 10
	}
	var text strings.Builder
	for i, part := range parts {
		if part = cut(part, each); text.Len()+len(part) > room {
			return text.String() + fmt.Sprintf(note, len(parts)-i)
		}
		text.WriteString(part)
	}
	return text.String() + "\n[shortened; the address above has everything]"
}

func tidy(text string) string { return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")) }

// cut shortens a text to size bytes, and marks the cut.
func cut(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, max(0, size-len("…"))) + "…"
}

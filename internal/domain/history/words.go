package history

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/quote"
)

const (
	// NamedItems is how many of an event's items its sentence describes. It counts the others.
	NamedItems = 3

	maxGistBytes = 160
	maxNewsBytes = 400
)

// Sentence says on one line what has happened. Its subject is the entry's agent, which it does not
// repeat. What others have written is in quotes or escaped, so it can neither begin a line nor steer
// a terminal (LOG-6). Times are in the zone of At.
func (e Entry) Sentence() string { return domain.Escape(e.words()) }

func (e Entry) words() string {
	switch e.Kind {
	case Started:
		return "started a session of " + e.Host + " in " + quote.Name(e.Folder) + prefixed(" on ", quote.Name(e.Branch))
	case Closed:
		if e.Reason == FoundClosed {
			return "is closed: its host no longer runs"
		}
		return "closed its session"
	case Pushed:
		return fmt.Sprintf("pushed %s to %s of %s", cmp.Or(e.shortCommit(), "a commit"), quote.Name(e.Branch), quote.Name(e.Repo))
	case Checks, Review, News:
		return e.newsWords()
	case Message:
		return messageWords(e.Mail[0])
	case Woken:
		return "was woken by " + e.causes("mail that an earlier turn had failed on")
	case Delivered:
		return "got " + e.causes("mail") + " " + occasions()[e.Reason]
	case Held:
		return "was not yet woken by " + e.causes("its mail") + ", because " + e.holdWords()
	case TurnFailed:
		return "was stopped in its turn: " + e.Reason + e.quotedDetail() + e.until(", until ")
	case Paused:
		return "wake-ups were " + e.pauseWords()
	case Unpaused:
		return "the pause of wake-ups was lifted" + e.forAll()
	case Notified:
		return "you were notified: " + e.Reason + e.quotedDetail()
	case Failed:
		return "tundish's " + e.Reason + " failed: " + e.Detail
	}
	return string(e.Kind) + prefixed(": ", e.Reason) + e.quotedDetail() // a later release has stored it
}

func occasions() map[string]string {
	return map[string]string{
		AtStart: "at its start", WithPrompt: "with a prompt", InTurn: "during its turn", AtTurnEnd: "at the end of its turn, and went on",
	}
}

func (e Entry) holdWords() string {
	why, known := map[string]string{
		"closed":                      "its session was closed",
		"no waiter":                   "no waiter was running for it",
		"busy":                        "it was in a turn",
		"dialog":                      "it was waiting at a dialog",
		"usage limit":                 "it had hit a usage limit",
		"rate limit":                  "it had reached the limit of wake-ups in an hour",
		"batched":                     "it had just been woken",
		"notice failed":               "the notice to its host had failed",
		"screen unknown":              "it was not known which conversation its terminal shows",
		"usage limit without a reset": "it had hit a usage limit with no known end",
		"login refused":               "its host's login was refused",
		"API error":                   "errors of the model's API had stopped it",
		"failed turn":                 "its last turn had failed",
		"waking off":                  "wake-ups were turned off",
		"paused":                      "wake-ups were paused",
	}[e.Reason]
	if !known {
		why = "of this: " + e.Reason
	}
	return why + e.quotedDetail() + e.until("; the mail waits until ")
}

func (e Entry) pauseWords() string {
	if e.Until.IsZero() {
		return "turned off" + e.forAll()
	}
	return "paused" + e.forAll() + e.until(" until ")
}

func (e Entry) forAll() string {
	if e.Agent == "" {
		return " for all sessions"
	}
	return ""
}

func messageWords(m Mail) string {
	verb := "wrote to " + m.To
	switch {
	case m.Re != 0:
		verb = fmt.Sprintf("answered #%d of %s", m.Re, m.To)
	case m.Asks:
		verb = "asked " + m.To
	}
	unread := ""
	if m.Unread {
		unread = ", still unread"
	}
	return fmt.Sprintf("%s (#%d%s): %s", verb, m.ID, unread, gist(m.Text))
}

// newsWords gives the first line of the mail while the inbox has that, and otherwise the stored facts.
func (e Entry) newsWords() string {
	if len(e.Mail) == 0 {
		return quote.Name(e.Repo) + ": " + e.newsFacts()
	}
	m := e.Mail[0]
	if m.IsGone() {
		return fmt.Sprintf("%s: %s (#%d, since withdrawn or removed)", quote.Name(e.Repo), e.newsFacts(), m.ID)
	}

	headline, rest, _ := strings.Cut(m.Text, "\n")
	text := fmt.Sprintf("%s (#%d)", shorten(strings.TrimRight(headline, ".: "), maxNewsBytes), m.ID)
	var quoted []string
	for line := range strings.Lines(rest) {
		if line, isQuoted := strings.CutPrefix(line, quote.Mark); isQuoted {
			quoted = append(quoted, line)
		}
	}
	if len(quoted) > 0 {
		text += ": " + gist(strings.Join(quoted, " "))
	}
	return text
}

func (e Entry) newsFacts() string {
	place := "on " + quote.Name(e.Branch) + prefixed(" at ", e.shortCommit())
	switch {
	case e.Kind != Checks && e.Pull != 0:
		return fmt.Sprintf("%s, pull request #%d", newsName(e.Reason, e.Branch), e.Pull)
	case e.Kind != Checks:
		return newsName(e.Reason, e.Branch)
	case e.Reason == checksFailed:
		return "checks failed " + place + prefixed(": ", e.Detail)
	case e.Reason == checksPassed:
		return "the checks passed " + place
	}
	return "the checks " + place + " ended without a failure, but also without a complete pass"
}

// causes names the mail of an event, or returns a text for an event that knows none.
func (e Entry) causes(unknown string) string {
	var names []string
	for _, m := range e.Mail[:min(len(e.Mail), NamedItems)] {
		names = append(names, m.name())
	}
	if more := len(e.Items) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	last := len(names) - 1
	if last < 1 {
		return cmp.Or(strings.Join(names, ""), unknown)
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// name says what an item is. Messages and news have lines of their own, so only others are quoted.
func (m Mail) name() string {
	switch {
	case m.NewsKind != "":
		return fmt.Sprintf("%s (#%d)", newsName(m.NewsKind, m.Branch), m.ID)
	case m.IsGone():
		return fmt.Sprintf("mail that is no longer stored (#%d)", m.ID)
	case m.From != "":
		return fmt.Sprintf("a message from %s (#%d)", m.From, m.ID)
	}
	return fmt.Sprintf("an item in %s (#%d: %s)", quote.Name(m.Queue), m.ID, gist(m.Text))
}

func newsName(kind, branch string) string {
	name, known := map[string]string{
		checksFailed:  "the failed checks of ",
		checksPassed:  "the passed checks of ",
		"review":      "a review of ",
		"comment":     "a comment on ",
		"conflict":    "a merge conflict of ",
		"closed":      "the end of the pull request of ",
		"dequeued":    "the merge queue's rejection of ",
		"approval":    "checks that await approval on ",
		"unreachable": "a failure to see GitHub's news of ",
	}[kind]
	if !known {
		name = "news of "
	}
	return name + quote.Name(branch)
}

func (e Entry) shortCommit() string { return domain.Truncate(e.Commit, 7) }

func (e Entry) quotedDetail() string {
	if e.Detail == "" {
		return ""
	}
	return " (" + quote.Phrase(e.Detail) + ")"
}

// until returns the end of a pause or a hold after some words, or "" if the event has none.
func (e Entry) until(words string) string {
	end := e.Until.In(e.At.Location())
	switch {
	case e.Until.IsZero():
		return ""
	case end.Format(time.DateOnly) == e.At.Format(time.DateOnly):
		return words + end.Format("15:04")
	}
	return words + end.Format("Jan 2 15:04")
}

// gist quotes a text on one line. Of a long one it keeps both ends, since a message often closes
// with its question, and a log with its error.
func gist(text string) string {
	text = strings.Join(strings.Fields(domain.StripANSI(text)), " ")
	if len(text) > maxGistBytes {
		head, tail := domain.Truncate(text, maxGistBytes/2), strings.ToValidUTF8(text[len(text)-maxGistBytes/2:], "")
		if lastSpace := strings.LastIndexByte(head, ' '); lastSpace > 0 {
			head = head[:lastSpace]
		}
		text = head + " … " + tail[strings.IndexByte(tail, ' ')+1:]
	}
	return quote.Phrase(text)
}

func shorten(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, size) + "…"
}

func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

package history

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/quote"
)

const maxNewsBytes = 400

// newsWords returns the headline of a news item. If the inbox no longer has the item, it describes
// the item from the event's own fields.
func (e Entry) newsWords() string {
	if len(e.Mail) == 0 {
		return quote.Name(e.Repo) + ": " + e.newsFacts()
	}
	m := e.Mail[0]
	if m.IsGone() {
		return fmt.Sprintf("%s: %s (mail %d, since withdrawn or removed)", quote.Name(e.Repo), e.newsFacts(), m.ID)
	}

	headline, rest, _ := strings.Cut(m.Text, "\n")
	text := fmt.Sprintf("%s (mail %d)", quote.Shorten(strings.TrimRight(headline, ".: "), maxNewsBytes), m.ID)
	if e.Reason == Answer {
		return "tundish ci answered: " + text
	}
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

// newsFacts describes a news item without its text.
func (e Entry) newsFacts() string {
	forge := e.Forge.Forge()
	place := "on " + quote.Name(e.Branch) + prefixed(" at ", e.shortCommit())
	switch {
	case e.Kind != Checks && e.Pull != 0:
		return newsName(forge, e.Reason, e.Branch) + ", " + forge.PullName(e.Pull)
	case e.Kind != Checks:
		return newsName(forge, e.Reason, e.Branch)
	case e.Reason == checksFailed:
		return "checks failed " + place + prefixed(": ", e.Detail)
	case e.Reason == checksPassed:
		return "the checks passed " + place + e.caveat()
	}
	return "the checks " + place + " ended without a failure, but also without a complete pass" + e.caveat()
}

// caveat returns Detail in parentheses, or "" if it is empty. It is for verdicts other than a
// failure, whose Detail needs no quoting because tundish wrote it.
func (e Entry) caveat() string {
	if e.Detail == "" {
		return ""
	}
	return " (" + e.Detail + ")"
}

func newsName(forge forges.Forge, kind, branch string) string {
	name, known := map[string]string{
		checksFailed:  "the failed checks of ",
		checksPassed:  "the passed checks of ",
		Answer:        "the answer of tundish ci about ",
		"unconfirmed": "the incomplete checks of ",
		"review":      "a review of ",
		"comment":     "a comment on ",
		"conflict":    "a merge conflict of ",
		"behind":      "the need to update ",
		"repaired":    "the repair of the base of ",
		"closed":      "the end of the " + forge.Pull + " of ",
		"dequeued":    "the merge queue's rejection of ",
		"approval":    "checks that await approval on ",
		"unreachable": "a failure to see " + forge.Title + "'s news of ",
	}[kind]
	if !known {
		name = "news of "
	}
	return name + quote.Name(branch)
}

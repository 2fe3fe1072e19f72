package forge

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/quote"
)

const (
	maxText  = 3000 // bytes of a mail's text (WATCH-7)
	maxNames = 1500 // bytes of that text for the names of checks
	maxName  = 200  // bytes of a name in Mail.Jobs
	minQuote = 300  // bytes below which a quotation is of no use
)

// mail returns a mail about the branch's head. Its text begins with the repository's name, and is
// cut to maxText.
func (l Look) mail(kind, url string, wake bool, text string) Mail {
	return Mail{
		Kind:   kind,
		Repo:   l.Repo,
		Branch: l.Branch,
		SHA:    l.Head,
		URL:    url,
		Wake:   wake,
		Text:   ellipsize(l.Repo+": "+text, maxText),
	}
}

// room returns how many bytes a mail has left after text.
func (l Look) room(text string) int { return maxText - len(l.Repo+": ") - len(text) }

// place returns words such as "on fix at 1f50751".
func (l Look) place() string { return fmt.Sprintf("on %s at %.7s", quote.Name(l.Branch), l.Head) }

// pullName returns words such as "pull request #7".
func (l Look) pullName(p Pull) string { return l.Forge.Forge().PullName(p.Number) }

// pullMail returns a mail that says what has happened to a pull request. All kinds but "closed"
// wake a session, unless the pull request is somebody else's.
func (l Look) pullMail(kind string, p Pull, what string) Mail {
	text := fmt.Sprintf("%s (%s) %s. %s", l.pullName(p), quote.Name(l.Branch), what, quote.Address(p.URL))
	m := l.mail(kind, p.URL, kind != "closed" && !l.isOthersPull(p), text)
	m.SHA, m.Pull = p.Head, p.Number
	return m
}

// queueMail returns the mail about a removal from the merge queue. It describes the checks that
// failed in the queue, if any are known.
func (l Look) queueMail(p Pull) Mail {
	m := l.pullMail("dequeued", p, "was taken out of the merge queue, and is not merged")
	if p.QueueChecks == nil {
		return m
	}
	var red []redCheck
	for _, check := range p.QueueChecks() {
		if check.Result == Red && !check.Unprompted {
			red = append(red, redCheck{Check: check})
		}
	}
	if len(red) > 0 {
		m.Text, m.Jobs = describeFailures(m.Text+"\n", "in the queue, together with "+quote.Name(p.Base), "", red, nil)
	}
	return m
}

// nameList joins as many names as fit into maxNames bytes, and counts the others.
func nameList(names []string) string {
	size := 0
	for i, name := range names {
		size += len(name + ", ")
		if size > maxNames {
			return fmt.Sprintf("%s and %d more", strings.Join(names[:i], ", "), len(names)-i)
		}
	}
	return strings.Join(names, ", ")
}

// tidy normalizes line endings, and trims surrounding space.
func tidy(text string) string { return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")) }

// ellipsize shortens a longer text to size bytes, ending in an ellipsis.
func ellipsize(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, max(0, size-len("…"))) + "…"
}

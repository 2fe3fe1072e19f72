package forge

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"sort"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/quote"
)

// minLineComment is the size in bytes below which a shortened line comment is of no use.
const minLineComment = 80

// text returns the text of the mail about a post. It quotes the post only if the author is trusted.
// If the quotation leaves something out, the text ends with the command that prints the whole post
// (WATCH-8.4).
func (p post) text(look Look, pull Pull, trusted bool) string {
	verb := cmp.Or(p.Verdict, "commented on")
	if p.kind == "review" {
		verb = cmp.Or(p.Verdict, "reviewed")
	}
	atCommit := reviewedCommit(p.Commit, pull)
	text := fmt.Sprintf("%s %s %s (%s)%s. %s",
		p.shownAuthor(), verb, look.pullName(pull), quote.Name(look.Branch), atCommit, quote.Address(p.URL))
	if !trusted {
		return text
	}

	body, lines := visibleText(p.Body), slices.Clone(p.lines)
	whole := quote.Lines(body)
	for i, line := range lines {
		lines[i].Place, lines[i].Body = domain.Escape(line.Place), visibleText(line.Body)
		whole += quote.Lines(lines[i].Place + ": " + lines[i].Body)
	}
	if len(whole) <= look.room(text) && !strings.Contains(whole, foldMark) {
		return text + whole
	}

	ending := "\n[shortened; the address above has everything]"
	if p.Command != "" {
		ending = "\nShortened. Read all: " + domain.Escape(p.Command)
	}
	if room := look.room(text + ending); len(whole) > room {
		whole = shortenReview(body, lines, room)
	}
	return text + whole + ending
}

// reviewedCommit names the commit that a review is about, if that is known (WATCH-8.6).
func reviewedCommit(commit string, pull Pull) string {
	switch commit {
	case "":
		return ""
	case pull.Head:
		return fmt.Sprintf(" at %.7s", commit)
	}
	return fmt.Sprintf(" at %.7s, which a push has replaced with %.7s", commit, pull.Head)
}

// shownAuthor returns the author's login as a mail shows it. The suffix "[bot]" needs no quotes,
// because only GitHub can add it to a login.
func (r Remark) shownAuthor() string {
	login, isApp := strings.CutSuffix(r.Author, "[bot]")
	switch {
	case isApp:
		return quote.Name(login) + "[bot]"
	case login == "":
		return "a deleted account"
	}
	return quote.Name(login)
}

// shortenReview quotes a review in about room bytes. The first sentence of each line comment has
// priority. The remaining room goes to the review's body, and then to the rest of each line
// comment.
func shortenReview(body string, lineComments []Remark, room int) string {
	const omittedFormat = "\n[and %d more comments]"
	var withPath, withFileName, details []string
	for _, comment := range lineComments {
		first, rest := splitFirstSentence(comment.Body)
		withPath = append(withPath, quote.Lines(comment.Place+": "+first))
		withFileName = append(withFileName, quote.Lines(path.Base(comment.Place)+": "+first))
		if rest != "" {
			details = append(details, quote.Lines("More on "+comment.Place+": "+rest))
		}
	}

	listRoom := room - min(len(quote.Lines(body)), minLineComment)
	if len(strings.Join(withPath, "")) > listRoom {
		withPath = withFileName
	}
	text, omitted := joinWithin(withPath, listRoom, minLineComment)
	if omitted > 0 {
		text, omitted = joinWithin(withPath, listRoom-len(omittedFormat+"9999"), minLineComment)
		text += fmt.Sprintf(omittedFormat, omitted)
	}

	// The body gets the largest of three amounts: half of the remaining room, minLineComment bytes
	// if they fit, and the room that the details do not need.
	rest := room - len(text)
	bodyRoom := max(rest/2, min(minLineComment, rest), rest-len(strings.Join(details, "")))
	text += ellipsize(quote.Lines(body), bodyRoom)
	more, _ := joinWithin(details, room-len(text), minQuote)
	return text + more
}

// joinWithin joins parts within room bytes, and returns how many it had to omit. It shortens the
// longest parts first, but none below least bytes. If that is not enough, it omits the last parts.
func joinWithin(parts []string, room, least int) (text string, omitted int) {
	overflows := func(partSize int) bool {
		sum := 0
		for _, part := range parts {
			sum += min(len(part), partSize)
		}
		return sum > room
	}
	partSize := max(least, sort.Search(room+1, overflows)-1)

	for i, part := range parts {
		part = ellipsize(part, partSize)
		if len(text)+len(part) > room {
			return text, len(parts) - i
		}
		text += part
	}
	return text, 0
}

package waiting

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/quote"
)

const (
	maxNames      = 3 // how many people or checks a clause lists
	maxNameBytes  = 60
	maxTitleRunes = 60
)

func (f Facts) forge() forges.Forge { return f.Verdict.Forge.Forge() }

// pullSubject returns words such as #7 "Fix it" (fix into dev). title and base may be empty.
func (f Facts) pullSubject(number int, title, base string) string {
	if title != "" {
		title = quote.Phrase(shortTitle(title)) + " "
	}
	return fmt.Sprintf("%s %s(%s%s)", f.forge().Number(number), title, f.Branch, into(base))
}

// entryOf returns Wait.Entry for a text that may quote a title. A person needs no escapes to see where a title ends.
func (f Facts) entryOf(text, title string) string {
	title = shortTitle(title)
	asWritten := strings.Join(strings.Fields(inbox.Strip(title)), " ")
	text = strings.Replace(text, quote.Phrase(title), `"`+asWritten+`"`, 1)

	namesBoth := strings.Contains(text, f.Place) && strings.Contains(text, f.Session.Name)
	if namesBoth {
		return text
	}
	return f.Session.Name + " in " + f.RepoName + ": " + text
}

func shortTitle(title string) string {
	if runes := []rune(title); len(runes) > maxTitleRunes {
		return string(runes[:maxTitleRunes]) + "…"
	}
	return title
}

// sideBase returns the base of the open pull request, or "" if that is the default branch.
func (f Facts) sideBase() string {
	if f.Open.IsIntoDefault {
		return ""
	}
	return f.Open.Base
}

func into(base string) string {
	if base == "" {
		return ""
	}
	return " into " + listOf([]string{base})
}

func (f Facts) baseName() string { return quote.Name(cmp.Or(f.Open.Base, f.Verdict.Base)) }

func (f Facts) clock(at int64) string {
	when := time.Unix(at, 0).In(f.Now.Location())
	if when.Format(time.DateOnly) == f.Now.Format(time.DateOnly) {
		return when.Format("15:04")
	}
	return when.Format("Jan 2 15:04")
}

// listOf lists the first few names of people or checks.
func listOf(names []string) string {
	var shown []string
	for _, name := range names[:min(len(names), maxNames)] {
		shown = append(shown, quote.Name(quote.Shorten(name, maxNameBytes)))
	}
	if len(names) > maxNames {
		shown = append(shown, "…")
	}
	return strings.Join(shown, ", ")
}

// shortCommit returns a commit as people write it. A stored state may be forged, so it is quoted like a name.
func shortCommit(commit string) string { return quote.Name(fmt.Sprintf("%.7s", commit)) }

// belowName names the pull request on which this one is stacked. Only a check may know that there is one.
func (f Facts) belowName() string {
	if f.Open.Below.Pull == 0 {
		return "its base"
	}
	return f.forge().Number(f.Open.Below.Pull)
}

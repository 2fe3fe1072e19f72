package service

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/backlog"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// addClosedBacklogs reports the backlogs whose readers' sessions are closed. Nobody has to act on them (SEE-1.17).
func (status *Status) addClosedBacklogs(closed []backlog.Backlog) {
	recent, others := backlog.SplitRecent(closed)
	for _, b := range recent {
		upTo := ""
		if b.IsBound {
			upTo = "up to "
		}
		status.add(Finding{
			About: AboutSession, Weight: Transient, Agent: b.Reader,
			Text: fmt.Sprintf("%s keeps %s for %s, whose session is closed; the oldest has waited for %s",
				b.Subscription.Name, upTo+humanize.Count(b.Unread, "unread item"), b.Reader, upTo+humanize.Span(b.Age)),
			Command: []string{"pull", b.Subscription.Name, "--as", b.Reader, "--peek"},
		})
	}

	if len(others) > 0 {
		status.add(Finding{
			About: AboutSession, Weight: Transient,
			Text:    "older items wait for closed sessions: " + readerNames(others),
			Command: []string{"subscriptions"},
		})
	}
}

// readerNames names the first few readers of some backlogs, and counts the others.
func readerNames(backlogs []backlog.Backlog) string {
	const maxNames = 3
	var names []string
	isCounted := map[string]bool{}
	for _, b := range backlogs {
		isCounted[b.Reader] = true
		if len(names) < maxNames && !slices.Contains(names, b.Reader) {
			names = append(names, b.Reader)
		}
	}

	text := strings.Join(names, ", ")
	if more := len(isCounted) - len(names); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

package advice

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// FreeName returns the name to suggest for a new subscription to a queue. This is the queue's own name if it is
// available, and otherwise the placeholder NAME, because reusing an existing subscription's name would replace or move
// that subscription (SUB-6.2).
func FreeName(queue string, taken []string) string {
	name := inbox.FitName(queue, inbox.MaxNameBytes)
	if name == "" || slices.Contains(taken, name) {
		return "NAME"
	}
	return name
}

// ExampleQueue returns the queue to suggest for an agent's first subscription, which is named after the queue. It never
// returns the name of a leasing subscription, because the agent would join that subscription and take jobs from its
// workers (SUB-6.2). If none of the queues is suitable, it falls back to "ci", and then to the placeholder QUEUE.
func ExampleQueue(queues, leasing []string) string {
	for _, queue := range slices.Concat(queues, []string{"ci"}) {
		isValidName := inbox.CheckSubscription(queue) == nil
		isMailbox := inbox.MailboxOwner(queue) != ""
		if isValidName && !isMailbox && !slices.Contains(leasing, queue) {
			return queue
		}
	}
	return "QUEUE"
}

// PatternNote returns a note explaining that queue names are not expanded, or "" if the name does not look like a
// pattern or a list.
func PatternNote(queue string) string {
	if !strings.ContainsAny(queue, "*>,|") && !strings.HasSuffix(queue, "#") {
		return ""
	}
	return queue + " is taken as the name of one queue, not as a pattern or a list"
}

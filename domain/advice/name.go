package advice

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// FreeName returns the name to suggest for a new subscription to a queue. This is the queue's own name, or else the
// placeholder NAME, because subscribing under a name that is taken would replace or move that subscription (SUB-6.2).
func FreeName(queue string, taken []string) string {
	name := inbox.FitName(queue, inbox.MaxNameBytes)
	if name == "" || slices.Contains(taken, name) {
		return "NAME"
	}
	return name
}

// ExampleQueue returns the queue to suggest for an agent's first subscription, which gets the queue's name. It is never
// the name of a subscription that leases, because the agent would join it and take its workers' jobs (SUB-6.2). If none
// of the queues is suitable, the result is "ci", or else the placeholder QUEUE.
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

// PatternNote returns a note that queue names are not expanded, if the name looks like a pattern or a list. Otherwise
// it returns "".
func PatternNote(queue string) string {
	if !strings.ContainsAny(queue, "*>,|") && !strings.HasSuffix(queue, "#") {
		return ""
	}
	return queue + " is taken as the name of one queue, not as a pattern or a list"
}

package advice

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// FreeName returns the name to suggest for a new subscription to a queue. That is the queue's own, or else the
// placeholder NAME, because subscribing under a name that is taken would replace or move that subscription (SUB-6.2).
func FreeName(queue string, taken []string) string {
	name := inbox.FitName(queue, inbox.MaxNameBytes)
	if name == "" || slices.Contains(taken, name) {
		return "NAME"
	}
	return name
}

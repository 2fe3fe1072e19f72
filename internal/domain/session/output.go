package session

import (
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// HookOutput returns the text that a hook prints for a plan. It is the output of a pull without the
// status lines that are of no use to an agent (HOOK-5.2).
func HookOutput(plan inbox.Plan) string {
	var out strings.Builder
	for _, batch := range plan.Batches {
		if !batch.Printed {
			continue
		}
		if needsStatusLine(batch) {
			out.WriteString(batch.Status.String() + "\n")
		}
		for _, text := range batch.Texts {
			out.WriteString(text + "\n")
		}
	}
	return out.String()
}

func needsStatusLine(batch inbox.Batch) bool {
	bound := inbox.BoundSubscription{Subscription: batch.Subscription, Binding: batch.Binding}
	if !bound.OwnMailbox() && !batch.Subscription.IsRoute() {
		return true // the user made this subscription, and may have a program that reads the line
	}
	status := batch.Status
	needsAck := status.Unacked > 0 || status.Lease > 0
	return status.More || needsAck || status.Counts != inbox.Counts{}
}

package session

import (
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// HookOutput returns the text that a hook prints for a plan. It is the output of a pull without the
// status lines that are of no use to an agent (HOOK-5.2), and with a line before each batch that needs
// acks (HOOK-8). program is how that line's command begins. If it is empty, there is no such line.
// isBrief and begun are for [sessionjobs.Advice].
func HookOutput(plan inbox.Plan, program string, isBrief bool, begun []sessionjobs.ID) string {
	var out strings.Builder
	for _, batch := range plan.Batches {
		if !batch.Printed {
			continue
		}
		if needsStatusLine(batch) {
			out.WriteString(batch.Status.String() + "\n")
		}
		if program != "" {
			out.WriteString(ackAdvice(batch, program, isBrief, begun))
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

// ackAdvice returns the text that tells an agent how to ack the items of a batch, or "" if they need
// no ack. It stands before the items, where it cannot be taken for a part of one.
func ackAdvice(batch inbox.Batch, program string, isBrief bool, begun []sessionjobs.ID) string {
	rules := batch.Subscription.Rules
	if rules.Consume != inbox.OnAck || len(batch.Items) == 0 {
		return ""
	}
	if jobs.AreLeased(batch.Subscription) {
		return sessionjobs.Advice(batch, program, isBrief, begun)
	}
	item, id := "an item below", "ID"
	if len(batch.Items) == 1 {
		item, id = "the item below", strconv.FormatInt(batch.Items[0], 10)
	}
	command := program + " ack " + id + " --as " + batch.Binding.Subscriber + " --subscription " + batch.Subscription.Name
	return "Ack " + item + " before you act on it, and leave it if another agent has it (exit code 3): " + command + "\n"
}

package session

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

// mentionUnconfirmed returns the line that names the items which a host's plugin has not seen stored, or "" (RCPT-7.2).
func (c *hookCall) mentionUnconfirmed(ctx context.Context) string {
	items := slices.Compact(slices.Sorted(slices.Values(c.Input.UnconfirmedItems)))
	return repeater{Registry: c.registry, in: c.inbox, session: c.session, program: c.Pull.Program}.mention(ctx, items)
}

// listItems tells a plugin which items a hook has delivered. It leaves out jobs, which may be done or with another agent
// by the time that the plugin would name them.
func (c *hookCall) listItems(batches []inbox.Batch) {
	for _, batch := range batches {
		if !c.Input.ListsItems || hasJobs(batch) {
			continue
		}
		for _, id := range batch.Items {
			c.Note("delivered item %d", id)
		}
	}
}

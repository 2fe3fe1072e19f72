package session

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// mentionUnconfirmed returns the line that names the items which a host's plugin has not seen stored, or "" (RCPT-7.2).
func (r *Registry) mentionUnconfirmed(ctx context.Context, in *app.Internal, d *Delivery, s *Record) string {
	items := slices.Compact(slices.Sorted(slices.Values(d.Input.UnconfirmedItems)))
	return repeater{Registry: r, in: in, session: s, program: d.Pull.Program}.mention(ctx, items)
}

// listItems tells a plugin which items a hook has delivered. It leaves out jobs, which may be done or with another agent
// by the time that the plugin would name them.
func (d *Delivery) listItems(batches []inbox.Batch) {
	for _, batch := range batches {
		if !d.Input.ListsItems || hasJobs(batch) {
			continue
		}
		for _, id := range batch.Items {
			d.Note("delivered item %d", id)
		}
	}
}

package session

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
)

// mentionUnconfirmed returns the line that names the items which a host's plugin has not seen stored, or "" (RCPT-7.2).
func (r *Registry) mentionUnconfirmed(ctx context.Context, in *app.Inbox, d *Delivery, s *Record) string {
	items := slices.Compact(slices.Sorted(slices.Values(d.Input.UnconfirmedItems)))
	return repeater{Registry: r, in: in, session: s, program: d.Pull.Program}.mention(ctx, items)
}

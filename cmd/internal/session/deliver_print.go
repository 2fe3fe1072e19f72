package session

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// print writes the hook's output. A hook can print only once, so print chooses among a welcome
// notice, a bare greeting, repeated mail and new mail.
func (c *hookCall) print(ctx context.Context, greeting string) error {
	greeting += c.mentionUnconfirmed(ctx)
	notice, err := c.welcome(ctx)
	if err != nil {
		return err
	}

	switch {
	case notice != "":
		c.Event.UserLine = notice
		return c.writeText(greeting, "")
	case c.Event.Opens && c.Host.ModeOf(c.Getenv) == host.Attended:
		c.Note("nothing was pulled: mail wakes an interactive session that has just begun, or comes with the first prompt")
		return c.writeText(greeting, "")
	case len(c.due) > 0:
		return c.repeatAndPull(ctx, greeting)
	}
	return c.pull(ctx, greeting)
}

// repeatAndPull prints the saved mail that is due, and then new mail if there is room for it.
func (c *hookCall) repeatAndPull(ctx context.Context, greeting string) (err error) {
	r, s := c.registry, c.session
	p := repeater{Registry: r, in: c.inbox, hook: &c.Hook, session: s, program: c.Pull.Program, maxBytes: c.Pull.MaxBytes - len(c.jobNote.text())}
	if greeting != "" && len(greeting+p.take(ctx, c.due[:1]).text) > p.maxBytes {
		return c.writeText(greeting, "") // the next hook has no greeting
	}

	p.maxBytes -= len(greeting)
	printing := c.printing()
	printing.MayFail = printing.MayFail && !c.Input.Typed // the prompt may tell the agent to leave that work
	again := r.claimRepeat(ctx, s, p.take(ctx, c.due), printing)
	if again.leavesRoom(p.maxBytes) {
		err = c.pull(ctx, greeting+again.text)
	} else {
		err = c.writeText(greeting, again.text)
	}
	if err != nil {
		r.releaseRepeat(ctx, s, again)
		return err
	}

	c.result.Repeated = again.text != ""
	r.recordRepeat(s, again.mail, c.occasion())
	return nil
}

// pull prints the greeting followed by the session's new mail. Without such mail, or if the hook does not accept it,
// it prints only the greeting.
func (c *hookCall) pull(ctx context.Context, greeting string) error {
	r, s := c.registry, c.session
	bound := map[string]bool{} // the subscriptions that the session is bound to
	request := c.Pull
	request.Subscriber, request.Also, request.ItemsOnly = s.Name, s.SharedRoles(), c.Event.Continues
	request.Wants = func(sub inbox.Subscription) bool {
		bound[sub.Name] = true
		return readsSubscription(s, sub, c.worktrees) && !s.AwaitsPoll(sub, time.Now().Unix())
	}

	pull := &mailPull{
		registry: r, inbox: c.inbox, session: s, request: request, out: c.Out,
		maxBytes: request.MaxBytes - len(greeting+c.jobNote.text()), note: c.jobNote, printing: c.printing, accepts: c.accepts,
		wrap: func(note, mail string) []byte { return c.Event.Wrap(greeting + note + mail) },
	}
	handover, err := pull.run(ctx)
	c.pulled = handover.Pulled
	if hasNoSubscription := request.Due && domain.CodeOf(err) == domain.NotFound; err != nil && !hasNoSubscription {
		return err
	}

	switch {
	case handover.Delivered > 0:
		c.recordDelivery(handover.Offer, pull.repeated)
		return nil
	case pull.mail != "": // it has printed only status lines
		return nil
	case request.Due && s.LacksBindings(bound):
		rebindErr := r.Rebind(ctx, c.inbox, s)
		return cmp.Or(rebindErr, c.writeText(greeting, ""))
	}
	return c.writeText(greeting, "")
}

// accepts decides whether the hook delivers the mail of an offer, or leaves it unread. Printing at the end of a turn
// makes that turn go on, so it then takes only mail that would also wake the session.
func (c *hookCall) accepts(offer app.Offer) bool {
	switch {
	case rules.CanWait(c.event(), offer.Plan, anyWakes(offer, c.saved.Quiet())):
		return false
	case c.Event.Continues && c.isPaused():
		return false
	}
	return !c.isReservedByOther(offer.Plan)
}

// isReservedByOther reports whether another session is being woken for the first item of a plan.
// Taking that item would leave the other session's wake-up empty (SES-10).
func (c *hookCall) isReservedByOther(plan inbox.Plan) bool {
	r, s := c.registry, c.session
	first := slices.IndexFunc(plan.Batches, func(b inbox.Batch) bool { return len(b.Items) > 0 })
	if first < 0 || s.Process == 0 {
		return false
	}
	batch := plan.Batches[first]
	return r.Records.IsReservedByOther(s, records.MailKey(batch.Binding.Subscriber, batch.Items[0]))
}

// recordDelivery notes the delivered items for the later steps, for the host's plugin and in the history. repeated is
// the lost mail among them.
func (c *hookCall) recordDelivery(delivered app.Offer, repeated receipts.Mail) {
	r, s := c.registry, c.session
	c.result.Delivered = true
	c.origin = r.originOf(s, delivered)
	c.listItems(delivered.Plan.Batches)

	r.recordRepeat(s, repeated, c.occasion())
	isRepeated := func(id int64) bool { return slices.Contains(repeated.Items(), id) }
	if fresh := slices.DeleteFunc(itemsOf(delivered.Plan), isRepeated); len(fresh) > 0 {
		r.Records.RecordEvent(history.Event{Kind: history.Delivered, Agent: s.Name, Items: fresh, Reason: c.occasion()})
	}
}

// writeText writes the output of a hook that has pulled no items.
func (c *hookCall) writeText(greeting, mail string) (err error) {
	if output := c.Event.Wrap(greeting + c.jobNote.text() + mail); len(output) > 0 {
		_, err = c.Out.Write(output)
	}
	return err
}

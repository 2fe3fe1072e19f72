package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// These errors make a pull roll back, and leave the mail unread.
var (
	errCanWait  = errors.New("this mail can wait for the next delivery")
	errReserved = errors.New("another session is being woken for this mail")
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

// pull prints the greeting followed by the session's new mail. At the end of a turn, it prints only
// mail that would also wake the session.
func (c *hookCall) pull(ctx context.Context, greeting string) error {
	r, in, s := c.registry, c.inbox, c.session
	var (
		mail  = deliveryText{session: s, records: r.Records}
		bound = map[string]bool{} // the subscriptions that the session is bound to
		text  string              // the printed mail
		items []int64             // the ids in text
	)
	p := c.Pull
	p.Subscriber, p.Also, p.ItemsOnly = s.Name, s.SharedRoles(), c.Event.Continues
	p.Wants = func(sub inbox.Subscription) bool {
		bound[sub.Name] = true
		return readsSubscription(s, sub, c.worktrees) && !s.AwaitsPoll(sub, time.Now().Unix())
	}
	p.Whole = mail.noteItem

	form := func(plan inbox.Plan, rendered string) ([]byte, error) {
		if err := c.checkPlan(plan, mail.anyWakes(c.saved.Quiet())); err != nil {
			return nil, err
		}
		text = rendered
		if text == "" {
			return nil, nil
		}
		items = itemsOf(plan)
		return c.Event.Wrap(greeting + c.jobNote.before(plan) + text), nil
	}
	pulled, err := r.pullAndSave(ctx, in, &mail, outputPull{
		Pull: p, maxBytes: p.MaxBytes - len(greeting+c.jobNote.text()), out: c.Out, form: form,
		note: c.jobNote, printing: c.printing,
	})
	c.pulled, c.result.Delivered = pulled, pulled.Delivered > 0
	hasNoSubscription := p.Due && domain.CodeOf(err) == domain.NotFound
	if hasNoSubscription || errors.Is(err, errReserved) || errors.Is(err, errCanWait) {
		err = nil // there is no mail for this session
	}
	if err != nil {
		return err
	}
	if text == "" {
		if p.Due && s.LacksBindings(bound) {
			err = r.Rebind(ctx, in, s)
		}
		return cmp.Or(err, c.writeText(greeting, ""))
	}
	if pulled.Delivered == 0 {
		return nil
	}

	c.origin = mail.origin(r.Turns)
	c.listItems(mail.batches)
	r.recordRepeat(s, mail.repeated, c.occasion())
	if fresh := slices.DeleteFunc(items, func(id int64) bool { return slices.Contains(mail.repeated.Items(), id) }); len(fresh) > 0 {
		r.Records.RecordEvent(history.Event{Kind: history.Delivered, Agent: s.Name, Items: fresh, Reason: c.occasion()})
	}
	return nil
}

// checkPlan returns errCanWait or errReserved if the hook must not deliver the mail of a plan.
func (c *hookCall) checkPlan(plan inbox.Plan, anyWakes bool) error {
	switch {
	case rules.CanWait(c.event(), plan, anyWakes):
		return errCanWait
	case c.Event.Continues && c.isPaused():
		return errCanWait
	case c.isReservedByOther(plan):
		return errReserved
	}
	return nil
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

// writeText writes the output of a hook that has pulled no items.
func (c *hookCall) writeText(greeting, mail string) (err error) {
	if output := c.Event.Wrap(greeting + c.jobNote.text() + mail); len(output) > 0 {
		_, err = c.Out.Write(output)
	}
	return err
}

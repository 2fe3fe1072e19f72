package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// These errors make a pull roll back, and leave the mail unread.
var (
	errCanWait  = errors.New("this mail can wait for the next delivery")
	errReserved = errors.New("another session is being woken for this mail")
)

// pull prints the greeting followed by the session's new mail. At the end of a turn, it prints only
// mail that would also wake the session.
func (r *Registry) pull(ctx context.Context, in *app.Internal, d *Delivery, s *Record, greeting string) (app.Pulled, error) {
	var (
		mail  = deliveryText{session: s, records: r.Records}
		bound = map[string]bool{} // the subscriptions that the session is bound to
		text  string              // the printed mail
		items []int64             // the ids in text
	)
	p := d.Pull
	p.Subscriber, p.Also, p.ItemsOnly = s.Name, s.SharedRoles(), d.Event.Continues
	p.Wants = func(sub inbox.Subscription) bool {
		bound[sub.Name] = true
		return readsSubscription(s, sub, d.worktrees) && !s.AwaitsPoll(sub, time.Now().Unix())
	}
	p.Whole = mail.noteItem

	form := func(plan inbox.Plan, rendered string) ([]byte, error) {
		if err := r.checkPlan(d, s, plan, mail.anyWakes(d.saved.Quiet())); err != nil {
			return nil, err
		}
		text = rendered
		if text == "" {
			return nil, nil
		}
		items = itemsOf(plan)
		return d.Event.Wrap(greeting + d.jobNote.before(plan) + text), nil
	}
	pulled, err := r.pullAndSave(ctx, in, &mail, outputPull{
		Pull: p, maxBytes: p.MaxBytes - len(greeting+d.jobNote.text()), out: d.Out, form: form,
		note: d.jobNote, printing: func() receipts.Printing { return d.printing(s) },
	})
	hasNoSubscription := p.Due && domain.CodeOf(err) == domain.NotFound
	if hasNoSubscription || errors.Is(err, errReserved) || errors.Is(err, errCanWait) {
		err = nil // there is no mail for this session
	}
	if err != nil {
		return pulled, err
	}
	if text == "" {
		if p.Due && s.LacksBindings(bound) {
			err = r.Rebind(ctx, in, s)
		}
		return pulled, cmp.Or(err, d.writeText(greeting, ""))
	}
	if pulled.Delivered == 0 {
		return pulled, nil
	}

	d.origin = mail.origin(r.Turns)
	d.listItems(mail.batches)
	r.recordRepeat(s, mail.repeated, d.occasion())
	if fresh := slices.DeleteFunc(items, func(id int64) bool { return slices.Contains(mail.repeated.Items(), id) }); len(fresh) > 0 {
		r.Records.RecordEvent(history.Event{Kind: history.Delivered, Agent: s.Name, Items: fresh, Reason: d.occasion()})
	}
	return pulled, nil
}

// checkPlan returns errCanWait or errReserved if the hook must not deliver the mail of a plan.
func (r *Registry) checkPlan(d *Delivery, s *Record, plan inbox.Plan, anyWakes bool) error {
	switch {
	case rules.CanWait(d.event(), plan, anyWakes):
		return errCanWait
	case d.Event.Continues && !r.pausedUntil(s, time.Now()).IsZero():
		return errCanWait
	case r.isReservedByOther(s, plan):
		return errReserved
	}
	return nil
}

// isReservedByOther reports whether another session is being woken for the first item of a plan.
// Taking that item would leave the other session's wake-up empty (SES-10).
func (r *Registry) isReservedByOther(s *Record, plan inbox.Plan) bool {
	first := slices.IndexFunc(plan.Batches, func(b inbox.Batch) bool { return len(b.Items) > 0 })
	if first < 0 || s.Process == 0 {
		return false
	}
	batch := plan.Batches[first]
	return r.Records.IsReservedByOther(s, records.MailKey(batch.Binding.Subscriber, batch.Items[0]))
}

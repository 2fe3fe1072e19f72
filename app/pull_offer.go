package app

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Offer is the plan of a pull together with its items.
type Offer struct {
	Plan  inbox.Plan
	Items []inbox.Item // in output order
	// Postponed holds the items omitted to make room for the overhead of a [Recipient]. They stay unread.
	Postponed []inbox.Item
	// IsPartial reports that the plan is empty because time ran out before all unread items were checked.
	IsPartial bool
}

// Recipient is a reader that can adjust or decline a pull, such as an agent's hook. [Internal.PullFor] calls the
// methods in the order listed. Any of them may run under the write lock, so none may use the inbox or wait for long.
type Recipient interface {
	// Excess returns the number of bytes by which an offer's text, together with the recipient's own text, exceeds the
	// limit. As long as the result is positive, the pull makes a smaller offer if it can.
	Excess(Offer) int
	// Accepts decides whether the pull proceeds. It is called under the write lock, with an offer whose items may
	// differ from those of earlier offers.
	Accepts(Offer) bool
	// Format returns the output for the accepted offer.
	Format(Offer) []byte
	// BeforeWrite is called just before that output is written. The write or the commit may still fail.
	BeforeWrite(context.Context, Offer)
}

// Handover is the result of [Internal.PullFor].
type Handover struct {
	Pulled
	Offer      Offer // what was delivered or declined; has no items if none were available
	IsDeclined bool
}

// errDeclined ends the transaction of a declined offer without a commit.
var errDeclined = errors.New("app: the recipient has declined the offer")

// PullFor is like [Inbox.Pull], but a recipient takes the place of p.Form. If the recipient declines, nothing is
// written or marked, and that is not an error.
func (in *Internal) PullFor(ctx context.Context, recipient Recipient, p Pull, w io.Writer) (Handover, error) {
	run, err := in.newOfferingRun(p)
	if err != nil {
		return Handover{}, err
	}
	run.recipient = recipient

	pulled, err := run.findAndDeliver(ctx, w)
	switch {
	case errors.Is(err, errDeclined):
		return Handover{Pulled: pulled, Offer: run.offer, IsDeclined: true}, nil
	case err != nil:
		return Handover{Pulled: pulled}, err
	}
	return Handover{Pulled: pulled, Offer: run.offer}, nil
}

// newOfferingRun is newPullRun for a run that keeps each plan as an offer.
func (in *Inbox) newOfferingRun(p Pull) (*pullRun, error) {
	run, err := in.newPullRun(p)
	if err != nil {
		return nil, err
	}
	run.offeredItems = map[int64]inbox.Item{}
	return run, nil
}

// planOffer sets p.offer to the largest plan that leaves room for the recipient's overhead, or else to the smallest.
// Each plan has windows of its own size, because a longer window would count further skipped items. Expressions run
// only for a subscription's first window.
func (p *pullRun) planOffer(ctx context.Context, r txn.Reader, bound []inbox.BoundSubscription, evaluate bool) error {
	budget, evaluated := inbox.Budget{MaxBytes: p.pull.MaxBytes}, map[string]bool{}
	for {
		plan, err := p.planWithin(ctx, r, bound, budget, evaluated, evaluate)
		if err != nil {
			return err
		}
		items, err := p.readOfferedItems(r, plan)
		if err != nil {
			return err
		}

		postponed := slices.DeleteFunc(slices.Concat(p.offer.Postponed, p.offer.Items), func(earlier inbox.Item) bool {
			return slices.ContainsFunc(items, func(item inbox.Item) bool { return item.ID == earlier.ID })
		})
		p.offer = Offer{Plan: plan, Items: items, Postponed: postponed, IsPartial: p.more && len(items) == 0}
		if p.recipient == nil {
			return nil
		}

		var hasShrunk bool
		if budget, hasShrunk = budget.Shrink(plan, p.recipient.Excess(p.offer)); !hasShrunk {
			return nil
		}
		p.skipped = slices.DeleteFunc(p.skipped, func(s Skip) bool { return !budget.Covers(s.Subscription) })
	}
}

// readOfferedItems returns the items of a plan. It reads only those that no earlier plan of the run has had.
func (p *pullRun) readOfferedItems(r txn.Reader, plan inbox.Plan) (items []inbox.Item, _ error) {
	isRead := func(id int64) bool {
		_, found := p.offeredItems[id]
		return found
	}
	for _, batch := range plan.Batches {
		unread := slices.DeleteFunc(slices.Clone(batch.Items), isRead)
		if err := readItems(r, unread, func(item inbox.Item) { p.offeredItems[item.ID] = item }); err != nil {
			return nil, err
		}
		for _, id := range batch.Items {
			items = append(items, p.offeredItems[id])
		}
	}
	return items, nil
}

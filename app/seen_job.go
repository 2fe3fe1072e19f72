package app

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/confirm"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// SeenJob identifies a running or dead job in the state that a user saw. If the job's version has changed since then,
// the methods that take a SeenJob change nothing and return [confirm.ErrChanged] (WEB-3.9).
type SeenJob struct {
	Item         int64
	Subscription string
	Version      confirm.Version
}

// AckSeen acks a running job on behalf of the lease holder.
func (in *Internal) AckSeen(ctx context.Context, job SeenJob, note string) error {
	if err := inbox.CheckNote(note); err != nil {
		return err
	}
	return in.updateSeen(ctx, job, jobs.Running, func(tx txn.Writer, holder claimant, now time.Time) error {
		_, err := ackOne(tx, holder, job.Item, note, now.Unix())
		return err
	})
}

// NackSeen releases a running job on behalf of the lease holder.
func (in *Internal) NackSeen(ctx context.Context, job SeenJob, reason string) (done Nacked, _ error) {
	err := in.updateSeen(ctx, job, jobs.Running, func(tx txn.Writer, holder claimant, now time.Time) (err error) {
		done, err = Nack{Reason: reason}.giveBack(tx, holder, job.Item, now)
		return err
	})
	return done, err
}

// UnparkSeen makes a dead letter deliverable again.
func (in *Internal) UnparkSeen(ctx context.Context, job SeenJob) error {
	return in.updateSeen(ctx, job, jobs.Dead, func(tx txn.Writer, _ claimant, now time.Time) error {
		return unpark(tx, job.Subscription, []int64{job.Item}, now.Unix())
	})
}

// updateSeen calls change under the write lock, if the job is in the required state and still has its version.
func (in *Inbox) updateSeen(ctx context.Context, job SeenJob, required jobs.State, change func(tx txn.Writer, holder claimant, now time.Time) error) error {
	return in.store.Update(ctx, func(tx txn.Writer) error {
		now := in.clock.Now()
		present, err := readLeasedJob(tx, job, now.Unix())
		if err != nil {
			return err
		}
		if present.State != required {
			return confirm.ErrChanged
		}
		if err := job.Version.Check(confirm.OfJob(present)); err != nil {
			return err
		}
		return change(tx, claimant{subscriber: present.Owner, subscription: job.Subscription}, now)
	})
}

// readLeasedJob returns what has become of a job. It runs no filter, which decides nothing about a job with a lease.
func readLeasedJob(r txn.Reader, job SeenJob, now int64) (jobs.Delivery, error) {
	item, err := requireItem(r, job.Item)
	if err != nil {
		return jobs.Delivery{}, err
	}
	claims, err := readClaims(r, []inbox.Item{item})
	if err != nil {
		return jobs.Delivery{}, err
	}
	if err := addHistories(r, claims, now); err != nil {
		return jobs.Delivery{}, err
	}

	facts := claims[claimKey{job.Subscription, job.Item}]
	facts.Item, facts.Now = item, now
	if facts.Subscription, _, err = r.Subscription(job.Subscription); err != nil { // the leases of a subscription go with it
		return jobs.Delivery{}, err
	}
	return facts.Delivery(), nil
}

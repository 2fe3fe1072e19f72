package outbox

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// renewLease starts a goroutine that renews the job's lease until stop is called. The interval is a
// little less than a third of LeaseTTL, because other workers assume that the owner of an expired
// lease is dead if they see no renewal for a third of LeaseTTL.
//
// It calls onLost if another worker has taken the lane. It calls onExpired if no renewal succeeds
// for the whole LeaseTTL, because another worker may take the lane from then on.
func (j *job) renewLease(onLost, onExpired context.CancelCauseFunc) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		disarm := j.armExpiry(j.leaseLeft(), onExpired)
		defer func() { disarm() }()

		started := time.Duration(j.leasedAt.Load())
		var drainBegins <-chan struct{}
		if j.slot != nil {
			drainBegins = j.slot.w.draining
		}

		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(started + j.s.config.LeaseTTL*3/10 - j.s.clock.Elapsed()):
			case <-drainBegins:
				drainBegins = nil
			}

			started = j.s.clock.Elapsed()
			renewed, err := j.renewOnce(ctx)
			switch {
			case ctx.Err() != nil:
				return
			case err != nil:
				j.s.log.Warn("a lease could not be renewed", "workspace", j.lane.Workspace, "session", j.lane.Session, "err", err)
			case !renewed:
				onLost(ErrLeaseLost)
				return
			default:
				disarm()
				disarm = j.armExpiry(j.leaseLeft(), onExpired)
			}
		}
	}()

	return func() {
		cancel()
		<-stopped
	}
}

// renewOnce extends the lease. renewed is false if another worker has taken the lane.
func (j *job) renewOnce(ctx context.Context) (renewed bool, err error) {
	began := j.s.clock.Elapsed()
	renewed, err = j.s.store.Renew(ctx, storage.LaneLease{Lane: j.lane, Lease: j.lease}, j.s.now().Add(j.nextLeaseLength()))
	if isNewest := int64(began) > j.leasedAt.Load(); renewed && err == nil && isNewest {
		j.leasedAt.Store(int64(began))
	}
	return renewed, err
}

// leaseLeft returns the remaining time of the lease. It counts from the request, because the answer may have been delayed.
func (j *job) leaseLeft() time.Duration {
	return time.Duration(j.leasedAt.Load()) + j.s.config.LeaseTTL - j.s.clock.Elapsed()
}

// nextLeaseLength returns how long a renewal makes the lease last. A shortened lease needs no earlier
// expiry of the send, because the end of the drain cancels that first.
func (j *job) nextLeaseLength() time.Duration {
	if j.slot != nil {
		select {
		case <-j.slot.w.draining:
			return outbox.DrainingLease(j.s.config, j.s.drain-(j.s.clock.Elapsed()-j.slot.w.drainBegan))
		default:
		}
	}
	return j.s.config.LeaseTTL
}

// armExpiry calls onExpired once left, the remaining time of the lease, has passed, unless disarm
// is called first. If checkLease has renewed the lease meanwhile, it waits for the new end.
//
// The wait is split into two consecutive timers. If the process is suspended past the end of its
// lease, only the first timer fires when the process resumes. While the second timer runs, the job
// can still renew the lease.
//
// The second timer normally runs for half of LeaseTTL. If a slow renewal has left less than that,
// the timer runs for the remaining time, but at least for TakeoverDelay. That leaves time for one
// more renewal, although another worker may take over meanwhile (OUT-4.5).
func (j *job) armExpiry(left time.Duration, onExpired context.CancelCauseFunc) (disarm func()) {
	disarmed := make(chan struct{})
	var waiting sync.WaitGroup
	leasedAt := j.leasedAt.Load()
	waiting.Go(func() {
		for atLeast := j.s.config.TakeoverDelay(j.lease); ; atLeast = 0 {
			secondWait := min(max(left, atLeast), j.s.config.LeaseTTL/2)
			for _, step := range []time.Duration{left - secondWait, secondWait} {
				select {
				case <-disarmed:
					return
				case <-time.After(step):
				}
			}

			if wasRenewed := j.leasedAt.Load() > leasedAt; !wasRenewed {
				onExpired(errLeaseExpired)
				return
			}
			leasedAt, left = j.leasedAt.Load(), j.leaseLeft()
		}
	})

	return func() {
		close(disarmed)
		waiting.Wait()
	}
}

// checkLease implements delivery.Send.Held. It returns ErrLeaseLost if the job no longer holds its
// lane, and a transient error if that cannot be checked, or if the lease has run out and cannot be renewed in time.
func (j *job) checkLease(ctx context.Context) error {
	if ctx.Err() != nil {
		return outbox.Transient(context.Cause(ctx))
	}

	isHeld, err := j.holdsLease(ctx)
	if err != nil {
		return outbox.Transient(fmt.Errorf("the lease could not be checked: %w", err))
	}

	switch {
	case !isHeld:
		return ErrLeaseLost
	case ctx.Err() != nil:
		return outbox.Transient(context.Cause(ctx))
	case j.leaseLeft() <= 0:
		return outbox.Transient(errLeaseExpired)
	}
	return nil
}

// holdsLease asks the store whether the lane's lease still belongs to the job, and renews it if it has run out.
func (j *job) holdsLease(ctx context.Context) (bool, error) {
	lease, ok, err := j.s.leaseOf(ctx, j.lane)
	if err != nil {
		return false, err
	}

	isHeld := ok && lease.Token == j.lease.Token
	if isHeld && j.leaseLeft() <= 0 { // another worker may have taken the lane while the answer was on its way
		return j.renewOnce(ctx)
	}
	return isHeld, nil
}

package outbox

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// settlement is the result of a job.
type settlement struct {
	stored   bool // the outcome was stored
	finished bool // the entry was delivered, and this call has stored it
	gone     bool // somebody else has deleted the entry
	record   storage.DeliveredRecord
	probe    *Entry // the ledger must be asked first
	after    Entry  // the entry as it is stored now
}

// firstPause is the pause after the first failure of the store.
const firstPause = 50 * time.Millisecond

// longestTry is the longest time that a try to store an outcome gets.
const longestTry = time.Minute

// settle stores the event and frees the lane. If the store fails, it tries again until
// the lease is lost. If the worker stops, or the caller of DeliverOnce has gone, it
// tries only once more (OUT-6). Without an event, it only frees the lane.
//
// On a slow disk, many wait for their turn to write. Whoever gives up too early never has
// one. So a worker gives each try more time than the last one.
func (j *job) settle(ctx context.Context, event func(*outbox.Ledger) outbox.Event) settlement {
	var ledger *outbox.Ledger
	doubt := false // a commit may have worked
	limit := j.s.config.BookkeepingTimeout
	written := sync.OnceFunc(j.slot.write())
	defer func() { written() }()
	for pause := firstPause; ; {
		last := ctx.Err() != nil || j.caller != nil && j.caller.Err() != nil
		done, err := j.tell(ctx, limit, event, ledger)
		switch {
		case err == nil && done.probe != nil:
			written()
			answer := j.s.ask(context.WithoutCancel(ctx), j.route, *done.probe)
			ledger = &answer
			written = sync.OnceFunc(j.slot.write())
			continue
		case err == nil:
			j.report(done)
			j.release() // the lane is free, and hooks may take long
			written()
			j.s.tellChange(ctx, done)
			j.s.hook(ctx, done, doubt, j.entry.ID)
			return done
		}
		doubt = doubt || mayBeStored(err)
		j.s.log.Warn("an outcome could not be stored", "entry", j.entry.ID, "err", err)
		if last {
			return settlement{}
		}
		if j.slot != nil {
			limit = max(limit, min(2*limit, longestTry))
		}
		j.rest(ctx, pause)
		pause = min(2*pause, j.s.config.BookkeepingTimeout)
	}
}

// rest waits for d, or until the worker stops or the caller of DeliverOnce has gone.
func (j *job) rest(ctx context.Context, d time.Duration) {
	var gone <-chan struct{}
	if j.caller != nil {
		gone = j.caller.Done()
	}
	wait := time.NewTimer(d)
	defer wait.Stop()
	select {
	case <-wait.C:
	case <-ctx.Done():
	case <-gone:
	}
}

// report logs the result. It is a warning if a person is needed.
func (j *job) report(done settlement) {
	log := j.s.log.With("entry", j.entry.ID, "workspace", j.lane.Workspace, "session", j.lane.Session, "attempt", j.entry.AttemptNo)
	switch e := done.after; {
	case done.finished:
		log.Info("delivered")
	case e.ID == "":
		log.Info("the outcome came too late")
	case e.Stage() == StatusError:
		log.Warn("in error", "reason", e.Reason, "err", e.LastError)
	default:
		log.Info("not delivered", "status", e.Status, "err", e.LastError)
	}
}

// tell applies the event to the job's entry in one transaction. It takes no longer than
// limit, and after the end of ctx no longer than BookkeepingTimeout.
func (j *job) tell(
	ctx context.Context, limit time.Duration, event func(*outbox.Ledger) outbox.Event, ledger *outbox.Ledger,
) (done settlement, err error) {
	ended := ctx
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()
	defer context.AfterFunc(ended, func() { time.AfterFunc(j.s.config.BookkeepingTimeout, cancel) })()
	err = j.s.store.UpdateLane(ctx, j.lane, func(w storage.LaneWriter) (err error) {
		done, err = j.conclude(w, event, ledger)
		return err
	})
	return done, err
}

func (j *job) conclude(w storage.LaneWriter, event func(*outbox.Ledger) outbox.Event, ledger *outbox.Ledger) (settlement, error) {
	lease, ok, err := w.Lease()
	if err != nil {
		return settlement{}, err
	}
	mine := ok && lease.Token == j.lease.Token
	done := settlement{stored: true}
	switch {
	case event == nil:
	case mine || j.action == outbox.StartSend:
		if done, err = j.s.apply(w, j.route, j.entry.ID, event(ledger), true); err != nil || done.probe != nil {
			return done, err
		}
	default: // without a lease, a verdict does not count
		_, ok, err := w.Entry(j.entry.ID)
		return settlement{gone: !ok}, err
	}
	if mine {
		return done, w.DropLease()
	}
	return done, nil
}

// apply applies an event to an entry, also if another worker has the lane. If the rules
// refuse the event, nothing changes, and there is no error. If there is no hook, a
// worker marks it as done. Other callers leave that to the workers, which may have one
// (OUT-7).
func (s *Service) apply(w storage.LaneWriter, route Route, id string, event outbox.Event, worker bool) (settlement, error) {
	entry, ok, err := w.Entry(id)
	if err != nil {
		return settlement{}, err
	}
	if !ok || entry.Status == outbox.StatusUnreadable {
		return settlement{gone: true, stored: true}, nil
	}
	now := s.now()
	next, effect, err := s.policy(route).Next(entry, event, now)
	var refusal outbox.Refusal
	switch {
	case errors.As(err, &refusal):
		return settlement{stored: false}, nil
	case err != nil:
		return settlement{}, err
	case effect == outbox.Probe:
		return settlement{probe: &next}, nil
	case effect != outbox.Finish:
		return settlement{stored: true, after: next}, w.Put(next)
	}
	record := storage.DeliveredRecord{Entry: entry, At: now, HookDone: worker && s.onDelivered == nil}
	if s.onDelivered != nil {
		record.HookOwner, record.HookUntil, record.HookRuns = s.owner, now.Add(s.config.HookLength()), 1
	}
	if err := w.PutDelivered(record); err != nil {
		return settlement{}, err
	}
	return settlement{stored: true, finished: true, record: record}, w.Remove(id, outbox.StatusDelivered)
}

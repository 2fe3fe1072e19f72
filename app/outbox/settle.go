package outbox

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// eventResult is the result of a job.
type eventResult struct {
	stored      bool // the outcome was stored
	delivered   bool // the entry was delivered, and this call has stored it
	gone        bool // somebody else has deleted the entry
	record      storage.DeliveredRecord
	needsLedger *Entry // the ledger must be asked first
	entry       Entry  // the entry as it is stored now
}

// firstRetryPause is the pause after the first failure of the store.
const firstRetryPause = 50 * time.Millisecond

// maxStoreTimeout is the longest time that a try to store an outcome gets.
const maxStoreTimeout = time.Minute

// recordOutcome stores the event and frees the lane. If the store fails, it tries again until
// the lease is lost. If the worker stops, or the caller of DeliverOnce has gone, it
// tries only once more (OUT-6). Without an event, it only frees the lane.
//
// On a slow disk, many wait for their turn to write. Whoever gives up too early never has
// one. So a worker gives each try more time than the last one.
func (j *job) recordOutcome(ctx context.Context, event func(*outbox.Ledger) outbox.Event) eventResult {
	var ledger *outbox.Ledger
	maybeCommitted := false // a commit may have worked
	timeout := j.s.config.BookkeepingTimeout
	endWrite := sync.OnceFunc(j.slot.beginWrite())
	defer func() { endWrite() }()
	for pause := firstRetryPause; ; {
		lastTry := ctx.Err() != nil || j.callerCtx != nil && j.callerCtx.Err() != nil
		result, err := j.commitEvent(ctx, timeout, event, ledger)
		switch {
		case err == nil && result.needsLedger != nil:
			endWrite()
			answer := j.s.queryLedger(context.WithoutCancel(ctx), j.route, *result.needsLedger)
			ledger = &answer
			endWrite = sync.OnceFunc(j.slot.beginWrite())
			continue
		case err == nil:
			j.logResult(result)
			j.stopRenewing() // the lane is free, and hooks may take long
			endWrite()
			j.s.notifyChange(ctx, result)
			j.s.runHookIfDelivered(ctx, result, maybeCommitted, j.entry.ID)
			return result
		}
		maybeCommitted = maybeCommitted || mayBeStored(err)
		j.s.log.Warn("an outcome could not be stored", "entry", j.entry.ID, "err", err)
		if lastTry {
			return eventResult{}
		}
		if j.slot != nil {
			timeout = max(timeout, min(2*timeout, maxStoreTimeout))
		}
		j.sleep(ctx, pause)
		pause = min(2*pause, j.s.config.BookkeepingTimeout)
	}
}

// sleep waits for d, or until the worker stops or the caller of DeliverOnce has gone.
func (j *job) sleep(ctx context.Context, d time.Duration) {
	var callerGone <-chan struct{}
	if j.callerCtx != nil {
		callerGone = j.callerCtx.Done()
	}
	wait := time.NewTimer(d)
	defer wait.Stop()
	select {
	case <-wait.C:
	case <-ctx.Done():
	case <-callerGone:
	}
}

// logResult logs the result. It is a warning if a person is needed.
func (j *job) logResult(result eventResult) {
	log := j.s.log.With("entry", j.entry.ID, "workspace", j.lane.Workspace, "session", j.lane.Session, "attempt", j.entry.AttemptNo)
	switch e := result.entry; {
	case result.delivered:
		log.Info("delivered")
	case e.ID == "":
		log.Info("the outcome came too late")
	case e.Stage() == StatusError:
		log.Warn("in error", "reason", e.Reason, "err", e.LastError)
	default:
		log.Info("not delivered", "status", e.Status, "err", e.LastError)
	}
}

// commitEvent applies the event to the job's entry in one transaction. It takes no longer than
// limit, and after the end of ctx no longer than BookkeepingTimeout.
func (j *job) commitEvent(
	ctx context.Context, timeout time.Duration, event func(*outbox.Ledger) outbox.Event, ledger *outbox.Ledger,
) (result eventResult, err error) {
	parent := ctx
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	defer context.AfterFunc(parent, func() { time.AfterFunc(j.s.config.BookkeepingTimeout, cancel) })()
	err = j.s.store.UpdateLane(ctx, j.lane, func(w storage.LaneWriter) (err error) {
		result, err = j.applyAndRelease(w, event, ledger)
		return err
	})
	return result, err
}

func (j *job) applyAndRelease(w storage.LaneWriter, event func(*outbox.Ledger) outbox.Event, ledger *outbox.Ledger) (eventResult, error) {
	lease, ok, err := w.Lease()
	if err != nil {
		return eventResult{}, err
	}
	holdsLease := ok && lease.Token == j.lease.Token
	result := eventResult{stored: true}
	switch {
	case event == nil:
	case holdsLease || j.action == outbox.StartSend:
		if result, err = j.s.applyEvent(w, j.route, j.entry.ID, event(ledger), true); err != nil || result.needsLedger != nil {
			return result, err
		}
	default: // without a lease, a verdict does not count
		_, ok, err := w.Entry(j.entry.ID)
		return eventResult{gone: !ok}, err
	}
	if holdsLease {
		return result, w.DropLease()
	}
	return result, nil
}

// applyEvent applies an event to an entry, also if another worker has the lane. If the rules
// refuse the event, nothing changes, and there is no error. If there is no hook, a
// worker marks it as done. Other callers leave that to the workers, which may have one
// (OUT-7).
func (s *Service) applyEvent(w storage.LaneWriter, route Route, id string, event outbox.Event, byWorker bool) (eventResult, error) {
	entry, ok, err := w.Entry(id)
	if err != nil {
		return eventResult{}, err
	}
	if !ok || entry.Status == outbox.StatusUnreadable {
		return eventResult{gone: true, stored: true}, nil
	}
	now := s.now()
	next, effect, err := s.policyFor(route).Next(entry, event, now)
	var refusal outbox.Refusal
	switch {
	case errors.As(err, &refusal):
		return eventResult{stored: false}, nil
	case err != nil:
		return eventResult{}, err
	case effect == outbox.Probe:
		return eventResult{needsLedger: &next}, nil
	case effect != outbox.Finish:
		return eventResult{stored: true, entry: next}, w.Put(next)
	}
	record := storage.DeliveredRecord{Entry: entry, At: now, HookDone: byWorker && s.onDelivered == nil}
	if s.onDelivered != nil {
		record.HookOwner, record.HookUntil, record.HookRuns = s.owner, now.Add(s.config.HookLength()), 1
	}
	if err := w.PutDelivered(record); err != nil {
		return eventResult{}, err
	}
	return eventResult{stored: true, delivered: true, record: record}, w.Remove(id, outbox.StatusDelivered)
}

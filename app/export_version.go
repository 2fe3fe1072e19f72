package app

import (
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// chooseVersion returns the lowest version that is still written and can hold the export, so that earlier releases
// can import as many exports as possible (CARE-7.6).
func (e *exporter) chooseVersion(r txn.Reader) (int, error) {
	if len(e.periodic) > 0 || len(e.unfilteredWorkers) > 0 {
		return historyVersion, nil
	}

	searched := map[string]bool{} // only a queue with a subscription can have failures
	for _, sub := range e.subscriptions {
		if searched[sub.Rules.Queue] {
			continue
		}
		searched[sub.Rules.Queue] = true

		found, err := e.queueHasHistory(r, sub.Rules.Queue)
		if err != nil {
			return 0, err
		}
		if found {
			return historyVersion, nil
		}
	}
	return pausesVersion, nil
}

// queueHasHistory is hasHistory for all items of a queue. It reads no payloads, and stops at the first find.
func (e *exporter) queueHasHistory(r txn.Reader, queue string) (found bool, _ error) {
	var pending []int64
	err := r.Scan(storage.Scan{Queue: queue, HeadsOnly: true}, func(item inbox.Item) (_ bool, err error) {
		pending = append(pending, item.ID)
		if len(pending) < exportItems {
			return true, nil
		}
		found, err = e.hasHistory(r, pending)
		pending = pending[:0]
		return !found, err
	})
	if err != nil {
		return false, err
	}
	if len(pending) == 0 {
		return found, nil
	}
	return e.hasHistory(r, pending)
}

// hasHistory reports whether one of the items has a failure that only historyVersion can hold. Earlier versions have
// one error for each lease, without its details.
func (e *exporter) hasHistory(r txn.Reader, items []int64) (bool, error) {
	failures, err := e.readFailures(r, items)
	if err != nil {
		return false, err
	}
	if len(failures) == 0 {
		return false, nil
	}
	leases, err := r.LeasesOn(items)
	if err != nil {
		return false, err
	}

	for _, f := range failures {
		isOfJob := func(l inbox.Lease) bool { return l.Item == f.Item && l.Subscription == f.Subscription }
		isSoleError := f.Error != "" && newFailureLine(f).failureDetails == soleErrorDetails()
		if !isSoleError || !slices.ContainsFunc(leases, isOfJob) {
			return true, nil
		}
	}
	return false, nil
}

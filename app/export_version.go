package app

import (
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

// chooseVersion returns the lowest version that is still written and can hold the export, so that earlier releases
// can import as many exports as possible (CARE-7.6).
func (e *exporter) chooseVersion(r txn.Reader) (int, error) {
	if len(e.periodic) > 0 || len(e.unfilteredWorkers) > 0 {
		return historyVersion, nil
	}

	found, err := e.findHistory(r)
	if err != nil {
		return 0, err
	}
	if found {
		return historyVersion, nil
	}
	return pausesVersion, nil
}

// findHistory is hasHistory for all exported items. It stops at the first batch that has one.
func (e *exporter) findHistory(r txn.Reader) (found bool, _ error) {
	if len(e.subscriptions) == 0 {
		return false, nil
	}

	var pending []int64
	err := e.scanItems(r, func(item inbox.Item) (_ bool, err error) {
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

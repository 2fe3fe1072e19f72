package app

import (
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

// chooseVersion picks the lowest version that is still written and can hold the export, so that earlier releases
// can import as many exports as possible (CARE-7.6). It reads all failures, even once it knows the version, so that
// damage to them shows before the first line is written (CARE-7.10).
func (e *exporter) chooseVersion(r txn.Reader) error {
	e.version = pausesVersion
	if len(e.periodic) > 0 {
		e.version = historyVersion
	}
	for _, marks := range e.workerMarks {
		switch {
		case marks.hasWorker:
			e.version = workersVersion
		case marks.hasUnfilteredWorker:
			e.version = max(e.version, historyVersion)
		}
	}
	if len(e.subscriptions) == 0 || e.damaged.histories {
		return nil
	}

	var pending []int64
	flush := func() error {
		found, err := e.hasHistory(r, pending)
		if found {
			e.version = max(e.version, historyVersion)
		}
		pending = pending[:0]
		return err
	}
	err := e.scanItems(r, func(item inbox.Item) (bool, error) {
		pending = append(pending, item.ID)
		if len(pending) < exportItems {
			return true, nil
		}
		return true, flush()
	})
	if err != nil || len(pending) == 0 {
		return err
	}
	return flush()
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

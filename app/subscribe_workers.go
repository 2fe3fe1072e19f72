package app

import (
	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// workerMarks says which workers have started on a subscription. Each field is stored as a state of its own.
type workerMarks struct {
	hasWorker           bool // see [jobs.WorkerPrefix]
	hasUnfilteredWorker bool // see [jobs.UnfilteredPrefix]; release 0.15.0 stores only this one
}

// showWorker reports whether any worker is known to have started on the subscription (CMD-2.15).
func (m workerMarks) showWorker() bool { return m.hasWorker || m.hasUnfilteredWorker }

func readWorkerMarks(r txn.Reader, subscription string) (workerMarks, error) {
	worker, err := r.State(jobs.WorkerPrefix + subscription)
	if err != nil {
		return workerMarks{}, err
	}
	unfiltered, err := r.State(jobs.UnfilteredPrefix + subscription)
	if err != nil {
		return workerMarks{}, err
	}
	return workerMarks{hasWorker: worker.Version != 0, hasUnfilteredWorker: unfiltered.Version != 0}, nil
}

// add stores the marks that are set, and keeps those that the subscription already has.
func (m workerMarks) add(tx txn.Writer, subscription string) error {
	put := func(prefix string) error {
		return tx.PutState(inbox.State{Name: prefix + subscription, Version: 1, Data: []byte("{}")})
	}
	if m.hasWorker {
		if err := put(jobs.WorkerPrefix); err != nil {
			return err
		}
	}
	if m.hasUnfilteredWorker {
		return put(jobs.UnfilteredPrefix)
	}
	return nil
}

func removeWorkerMarks(tx txn.Writer, subscription string) error {
	return tx.RemoveState(jobs.WorkerPrefix+subscription, jobs.UnfilteredPrefix+subscription)
}

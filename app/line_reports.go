package app

import (
	"fmt"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

// isOrdered reports whether a subscription has lines that r can read.
func isOrdered(r txn.Reader, sub inbox.Subscription) bool {
	return sub.Rules.OrderByKey && r.Lines() != nil
}

// keyHolders returns, by item, the job that holds the item's key in a subscription.
func keyHolders(r txn.Reader, sub inbox.Subscription, items []inbox.Item) (map[int64]int64, error) {
	if !isOrdered(r, sub) {
		return nil, nil
	}
	ids := make([]int64, len(items))
	for i, item := range items {
		ids[i] = item.ID
	}
	jobs, err := r.Lines().JobsOf(sub.Name, ids)
	if err != nil {
		return nil, err
	}

	holders := make(map[int64]int64, len(jobs))
	for _, job := range jobs {
		holders[job.Item] = job.Holder
	}
	return holders, nil
}

const rebuildLines = "stop its workers, and repeat its subscribe command with --order-by-key=false and then with --order-by-key"

// checkLines reports a subscription's jobs that wait for their keys although they should not (KEY-4.4).
func checkLines(r txn.Reader, sub inbox.Subscription) (findings []string, _ error) {
	if r.Lines() == nil || sub.Rules.Share != inbox.One {
		return nil, nil
	}

	count := r.Lines().CountStuck
	fault, remedy := "no job holds those keys", rebuildLines
	if !sub.Rules.OrderByKey {
		count = r.Lines().CountWaiting
		fault, remedy = "it is not ordered by key", "repeat the subscribe that was interrupted"
	}

	jobs, lowest, err := count(sub.Name)
	if err != nil {
		return nil, err
	}
	if jobs == 0 {
		return checkLostJobs(r, sub)
	}
	return []string{fmt.Sprintf(
		"jobs of the subscription %q wait for their keys although %s: %d, the first with id %d; %s", sub.Name, fault, jobs, lowest, remedy,
	)}, nil
}

// checkLostJobs reports the jobs that hold their keys for good, because their leases are gone.
func checkLostJobs(r txn.Reader, sub inbox.Subscription) (findings []string, _ error) {
	jobs, lowest, err := r.Lines().CountLost(sub.Name)
	if err != nil || jobs == 0 {
		return nil, err
	}
	return []string{fmt.Sprintf(
		"jobs of the subscription %q have lost their leases, as after an incomplete restore, and block their keys: %d, the first with id %d; "+
			"restore a whole backup, or %s", sub.Name, jobs, lowest, rebuildLines,
	)}, nil
}

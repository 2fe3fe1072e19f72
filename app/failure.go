package app

import (
	"encoding/json"
	"fmt"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// A failure is kept as a state, and goes with the item's lease (ACK-4). A store without states
// keeps none.

func failuresIn(subscription string) string { return inbox.FailurePrefix + subscription + " " }

func failureName(subscription string, item int64) string {
	return failuresIn(subscription) + decimal(item)
}

func putFailure(tx storage.Writer, f inbox.Failure) error {
	states := asStateWriter(tx)
	if states == nil || f.Error == "" {
		return nil
	}
	return states.PutState(inbox.State{Name: failureName(f.Subscription, f.Item), Version: 1, Data: []byte(domain.JSON(f))})
}

// failuresOf returns the failures of those leases that have one, in their order.
func failuresOf(r storage.Reader, leases []inbox.Lease) (failures []inbox.Failure, err error) {
	states := asStateReader(r)
	for _, l := range leases {
		if states == nil || !l.MayHaveFailed() {
			continue
		}
		state, err := states.State(failureName(l.Subscription, l.Item))
		if err != nil {
			return nil, err
		}
		if state.Version == 0 {
			continue
		}
		f := inbox.Failure{Item: l.Item}
		if err := json.Unmarshal(state.Data, &f); err != nil {
			return nil, &domain.Error{
				Code: domain.Corrupt, Text: fmt.Sprintf("the last error of item %d is damaged", l.Item), Err: err, Remedy: "ack or unpark the item",
			}
		}
		failures = append(failures, f)
	}
	return failures, nil
}

// failuresOn returns the failures of items, by item.
func failuresOn(r storage.Reader, items ...int64) (map[int64][]inbox.Failure, error) {
	leases, err := r.LeasesOn(items)
	if err != nil {
		return nil, err
	}
	failures, err := failuresOf(r, leases)
	byItem := map[int64][]inbox.Failure{}
	for _, f := range failures {
		byItem[f.Item] = append(byItem[f.Item], f)
	}
	return byItem, err
}

// forgetFailures deletes the failures of leases that are removed or reset.
func forgetFailures(tx storage.Writer, leases ...inbox.Lease) error {
	states := asStateWriter(tx)
	for _, l := range leases {
		if states == nil || !l.MayHaveFailed() {
			continue
		}
		if err := states.RemoveState(failureName(l.Subscription, l.Item)); err != nil {
			return err
		}
	}
	return nil
}

// forgetAllFailures deletes the failures of a subscription, also those whose leases an older
// program has removed.
func forgetAllFailures(tx storage.Writer, subscription string) error {
	states := asStateWriter(tx)
	if states == nil {
		return nil
	}
	all, err := states.States(failuresIn(subscription))
	for i := 0; i < len(all) && err == nil; i++ {
		err = states.RemoveState(all[i].Name)
	}
	return err
}

// removeItems deletes items with their failures, which may quote them.
func removeItems(tx storage.Writer, queue string, items []int64) error {
	leases, err := tx.LeasesOn(items)
	if err != nil {
		return err
	}
	if err := forgetFailures(tx, leases...); err != nil {
		return err
	}
	return tx.Remove(queue, items)
}

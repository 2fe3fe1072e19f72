package app

import (
	"encoding/json"
	"fmt"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// A failure is the last error of an item in a subscription. It is stored as a state, and is deleted
// together with the item's lease (ACK-4). A store without states keeps no failures.

// failurePrefix returns the prefix of the state names of a subscription's failures.
func failurePrefix(subscription string) string { return inbox.FailurePrefix + subscription + " " }

func failureName(subscription string, item int64) string {
	return failurePrefix(subscription) + decimal(item)
}

func putFailure(tx storage.Writer, f inbox.Failure) error {
	states := asStateWriter(tx)
	if states == nil || f.Error == "" {
		return nil
	}
	return states.PutState(failureState(f))
}

func failureState(f inbox.Failure) inbox.State {
	return inbox.State{Name: failureName(f.Subscription, f.Item), Version: 1, Data: []byte(domain.JSON(f))}
}

// failureNames returns the names of the states that may hold the failures of leases.
func failureNames(leases []inbox.Lease) (names []string) {
	for _, l := range leases {
		if l.MayHaveFailed() {
			names = append(names, failureName(l.Subscription, l.Item))
		}
	}
	return names
}

// failuresOfLeases returns the stored failures of the given leases, in the same order. Leases
// without a failure are left out.
func failuresOfLeases(r storage.Reader, leases []inbox.Lease) (failures []inbox.Failure, err error) {
	stored, err := statesNamed(r, failureNames(leases))
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	for _, l := range leases {
		state := stored[failureName(l.Subscription, l.Item)]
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

// statesNamed reads the states with the given names, in one round trip if the store is a server. It
// returns nil if the store has no states.
func statesNamed(r storage.Reader, names []string) (_ map[string]inbox.State, err error) {
	states := asStateReader(r)
	if states == nil || len(names) == 0 {
		return nil, nil
	}
	byName := make(map[string]inbox.State, len(names))
	if server := private.TxOf(r); server != nil {
		found, err := server.StatesNamed(names)
		for _, state := range found {
			byName[state.Name] = state
		}
		return byName, err
	}
	for _, name := range names {
		if byName[name], err = states.State(name); err != nil {
			return nil, err
		}
	}
	return byName, nil
}

// failuresByItem returns the failures of the given items in all subscriptions.
func failuresByItem(r storage.Reader, items ...int64) (map[int64][]inbox.Failure, error) {
	leases, err := r.LeasesOn(items)
	if err != nil {
		return nil, err
	}
	failures, err := failuresOfLeases(r, leases)
	byItem := map[int64][]inbox.Failure{}
	for _, f := range failures {
		byItem[f.Item] = append(byItem[f.Item], f)
	}
	return byItem, err
}

// forgetFailures deletes the failures of leases that are removed or reset.
func forgetFailures(tx storage.Writer, leases ...inbox.Lease) error {
	states, names := asStateWriter(tx), failureNames(leases)
	if states == nil {
		return nil
	}
	if server := private.TxOf(tx); server != nil && len(names) > 1 {
		return server.RemoveStates(names)
	}
	for _, name := range names {
		if err := states.RemoveState(name); err != nil {
			return err
		}
	}
	return nil
}

// forgetAllFailures deletes all failures of a subscription. That includes failures without a lease,
// which remain when an earlier version of tundish removes a lease.
func forgetAllFailures(tx storage.Writer, subscription string) error {
	states := asStateWriter(tx)
	if states == nil {
		return nil
	}
	if server := private.TxOf(tx); server != nil {
		return server.RemoveStatesUnder(failurePrefix(subscription))
	}
	all, err := states.States(failurePrefix(subscription))
	for i := 0; i < len(all) && err == nil; i++ {
		err = states.RemoveState(all[i].Name)
	}
	return err
}

// removeItems deletes items together with their failures, since an error text may quote its item.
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

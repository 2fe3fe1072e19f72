package memory

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
)

func (r reader) Failures(items []int64) ([]inbox.Failure, error) {
	wanted := idSet(items)
	histories := r.failures.Pick(
		func(history []inbox.Failure) bool { return wanted[history[0].Item] },
		func(a, b []inbox.Failure) int {
			return cmp.Or(cmp.Compare(a[0].Item, b[0].Item), cmp.Compare(a[0].Subscription, b[0].Subscription))
		})
	return slices.Concat(histories...), nil
}

func (w writer) AddFailure(f inbox.Failure) error {
	key := claimKey{f.Subscription, f.Item}
	if err := w.checkClaimable(key); err != nil {
		return err
	}
	history, _ := w.failures.Get(key)
	if f.Number == 0 {
		w.failures.Put(key, inbox.AppendFailure(history, f))
		return nil
	}

	history = slices.DeleteFunc(slices.Clone(history), func(old inbox.Failure) bool { return old.Number == f.Number })
	history = append(history, f)
	slices.SortFunc(history, func(a, b inbox.Failure) int { return cmp.Compare(a.Number, b.Number) })
	w.failures.Put(key, history)
	return nil
}

func (w writer) EndRound(subscription string, items []int64) error {
	for _, item := range items {
		key := claimKey{subscription, item}
		history, ok := w.failures.Get(key)
		if !ok {
			continue
		}
		history = slices.Clone(history) // older snapshots share the original
		for i := range history {
			history[i].RoundEnded = true
		}
		w.failures.Put(key, history)
	}
	return nil
}

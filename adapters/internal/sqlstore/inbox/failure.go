package inbox

import (
	"slices"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Failures implements [storage.FailureReader].
func (r Reader) Failures(items []int64) ([]inbox.Failure, error) {
	if len(items) == 0 || !r.tx.Has(schema.Failures) {
		return nil, nil
	}
	return r.queryFailures("WHERE f.item_id IN (SELECT value FROM json_each(?)) ORDER BY f.item_id, s.name, f.number", jsonArray(items))
}

func (r Reader) queryFailures(where string, args ...any) (failures []inbox.Failure, err error) {
	var f inbox.Failure
	dest := []any{&f.Subscription, &f.Item, &f.Number, &f.Round, &f.RoundEnded, &f.Attempt, &f.At, (*string)(&f.Kind), &f.Owner, &f.Error}
	err = r.tx.Scan(`
SELECT s.name, f.item_id, f.number, f.round, f.round_ended, f.attempt, f.at_ms / 1000, f.kind, f.owner, f.error
FROM tundish_failure AS f JOIN subscription AS s ON s.id = f.subscription_id `+where, args, dest, func() (bool, error) {
		failures = append(failures, f)
		return true, nil
	})
	return failures, err
}

// AddFailure implements [storage.FailureWriter].
func (w Writer) AddFailure(f inbox.Failure) error {
	if err := w.tx.Create(schema.Failures); err != nil {
		return err
	}
	if f.Number != 0 {
		return w.putFailure(f)
	}

	before, err := w.queryFailures("WHERE f.item_id = +? AND s.name = +? ORDER BY f.number", f.Item, f.Subscription)
	if err != nil {
		return err
	}
	after := inbox.AppendFailure(before, f)
	if slices.Equal(after, before) { // the job was postponed again, for the same reason
		return nil
	}
	for _, old := range before {
		if slices.ContainsFunc(after, func(kept inbox.Failure) bool { return kept.Number == old.Number }) {
			continue
		}
		if err := w.removeFailure(old); err != nil {
			return err
		}
	}
	return w.putFailure(after[len(after)-1])
}

func (w Writer) putFailure(f inbox.Failure) error {
	n, err := w.tx.Exec(`
INSERT OR REPLACE INTO tundish_failure (item_id, subscription_id, number, round, round_ended, attempt, at_ms, kind, owner, error)
SELECT ?, id, ?, ?, ?, ?, ?, ?, ?, ? FROM subscription WHERE name = ?`,
		f.Item, f.Number, f.Round, f.RoundEnded, f.Attempt, toMS(f.At), string(f.Kind), f.Owner, f.Error, f.Subscription)
	return requireSubscription(n, err, f.Subscription)
}

func (w Writer) removeFailure(f inbox.Failure) error {
	_, err := w.tx.Exec(`
DELETE FROM tundish_failure WHERE item_id = ? AND subscription_id = (SELECT id FROM subscription WHERE name = ?) AND number = ?`,
		f.Item, f.Subscription, f.Number)
	return err
}

// EndRound implements [storage.FailureWriter].
func (w Writer) EndRound(subscription string, items []int64) error {
	if len(items) == 0 || !w.tx.Has(schema.Failures) {
		return nil
	}
	_, err := w.tx.Exec(`
UPDATE tundish_failure SET round_ended = 1
WHERE item_id IN (SELECT value FROM json_each(?)) AND subscription_id = (SELECT id FROM subscription WHERE name = ?) AND round_ended = 0`,
		jsonArray(items), subscription)
	return err
}

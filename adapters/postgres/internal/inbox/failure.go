package inbox

import (
	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
)

const failureColumns = "item, subscription, number, round, round_ended, attempt, at, kind, owner, error"

func failureDest(f *inbox.Failure) []any {
	return []any{&f.Item, &f.Subscription, &f.Number, &f.Round, &f.RoundEnded, &f.Attempt, &f.At, (*string)(&f.Kind), &f.Owner, &f.Error}
}

// Failures implements [storage.FailureReader].
func (r Reader) Failures(items []int64) ([]inbox.Failure, error) {
	if len(items) == 0 {
		return nil, nil
	}
	return db.Collect(r.tx, failureDest, "SELECT "+failureColumns+" FROM tundish_failure WHERE item = ANY($1) ORDER BY item, subscription, number", items)
}

// AddFailure implements [storage.FailureWriter].
func (w Writer) AddFailure(f inbox.Failure) error {
	kind, text := string(f.Kind), db.Storable(f.Error)
	if isImported := f.Number != 0; !isImported {
		return w.tx.Call("tundish_add_failure", f.Subscription, f.Item, f.Attempt, f.At, kind, f.Owner, text)
	}
	return w.tx.Later(`
INSERT INTO tundish_failure (`+failureColumns+`) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)
ON CONFLICT (item, subscription, number) DO UPDATE SET round = excluded.round, round_ended = excluded.round_ended,
  attempt = excluded.attempt, at = excluded.at, kind = excluded.kind, owner = excluded.owner, error = excluded.error`,
		f.Item, f.Subscription, f.Number, f.Round, f.RoundEnded, f.Attempt, f.At, kind, f.Owner, text)
}

// EndRound implements [storage.FailureWriter]. IS TRUE and ORDER BY steer the planner to the primary key, so that it
// does not read the subscription's other failures.
func (w Writer) EndRound(subscription string, items []int64) error {
	if len(items) == 0 {
		return nil
	}
	return w.tx.Later(`
UPDATE tundish_failure SET round_ended = true WHERE ctid = ANY(ARRAY(
  SELECT ctid FROM tundish_failure WHERE item = ANY($2) AND (subscription = $1) IS TRUE AND NOT round_ended ORDER BY item))`,
		subscription, items)
}

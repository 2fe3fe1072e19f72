package inbox

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// conditions builds a WHERE clause and its arguments.
type conditions struct {
	strings.Builder
	args []any
}

// add appends a condition and its values. Each %d in condition is replaced by the parameter number
// of the corresponding value.
func (c *conditions) add(condition string, values ...any) {
	numbers := make([]any, len(values))
	for i, v := range values {
		c.args = append(c.args, v)
		numbers[i] = len(c.args)
	}
	if c.Len() == 0 {
		c.WriteString(" WHERE ")
	} else {
		c.WriteString(" AND ")
	}
	fmt.Fprintf(&c.Builder, condition, numbers...)
}

// exhaustedLeasesSQL selects a subscription's leases that have ended, are not parked, and have at
// least a given number of attempts. Very many leases may have ended, but few are at their last
// attempt. The query therefore uses IS TRUE and ORDER BY to steer the planner to the index on
// attempts, whatever the statistics say.
const exhaustedLeasesSQL = `SELECT ctid FROM lease WHERE subscription = %s AND NOT parked AND attempts > 0 AND attempts >= %s
  AND (until <= %s OR granted > %s) IS TRUE ORDER BY attempts`

// attemptedLeasesSQL selects an owner's leases in a subscription that are not parked, and have at
// least a given number of attempts. It jumps from one number of attempts to the next in the index
// on attempts, and looks the owner up in each, so that it reads none of the leases that wait for a
// retry. Its parameters are the subscription, the number and the owner.
const attemptedLeasesSQL = `WITH RECURSIVE tried (number) AS (
    SELECT $2::bigint - 1
    UNION ALL
    SELECT (SELECT attempts FROM lease WHERE subscription = $1 AND NOT parked AND attempts > 0 AND attempts > number ORDER BY attempts LIMIT 1)
    FROM tried WHERE number IS NOT NULL)
  SELECT owned.ctid FROM tried, LATERAL (
    SELECT ctid FROM lease WHERE subscription = $1 AND NOT parked AND attempts > 0 AND attempts = ANY(ARRAY[number]) AND owner = $3
    ORDER BY attempts) AS owned
  WHERE number >= $2`

// leaseConditions returns the WHERE clause for the leases of a subscription that q selects.
func leaseConditions(subscription string, q storage.LeaseQuery) *conditions {
	c := &conditions{}
	hasOtherConditions := q.Item != 0 || q.Owner != "" || q.BelowAttempts != 0
	if q.WantsExhausted() && !hasOtherConditions {
		c.add("ctid = ANY(ARRAY("+fmt.Sprintf(exhaustedLeasesSQL, "$%d", "$%d", "$%d", "$%d")+"))",
			subscription, q.MinAttempts, q.Ended.UntilAtMost, q.Ended.GrantedAfter)
		return c
	}

	wantsAttempted := q == storage.LeaseQuery{State: storage.OpenLease, Owner: q.Owner, MinAttempts: q.MinAttempts}
	if wantsAttempted && q.Owner != "" && q.MinAttempts > 0 {
		c.add("ctid = ANY(ARRAY(" + attemptedLeasesSQL + "))")
		c.args = []any{subscription, q.MinAttempts, q.Owner}
		return c
	}

	c.add("subscription = ANY(ARRAY[$%d::text])", subscription)
	if q.Item != 0 {
		c.add("item = $%d", q.Item)
	}
	if q.Owner != "" {
		c.add("owner = $%d", q.Owner)
	}
	switch q.State {
	case storage.OpenLease:
		c.add("NOT parked")
	case storage.ParkedLease:
		c.add("parked")
	}
	if q.Ended != nil {
		c.add("(until <= $%d OR granted > $%d)", q.Ended.UntilAtMost, q.Ended.GrantedAfter)
	}
	if q.MinAttempts > 0 {
		c.add("attempts >= $%d", q.MinAttempts)
	}
	if q.BelowAttempts > 0 {
		c.add("attempts < $%d", q.BelowAttempts)
	}
	return c
}

const leaseColumns = "subscription, item, owner, granted, until, attempts, parked"

func leaseDest(l *inbox.Lease) []any {
	return []any{&l.Subscription, &l.Item, &l.Owner, &l.Granted, &l.Until, &l.Attempts, &l.Parked}
}

func (r Reader) queryLeases(rest string, args ...any) ([]inbox.Lease, error) {
	return db.Collect(r.tx, leaseDest, "SELECT "+leaseColumns+" FROM lease"+rest, args...)
}

// Lease implements [storage.LeaseReader].
func (r Reader) Lease(subscription string, item int64) (inbox.Lease, bool, error) {
	return firstRow(r.Leases(subscription, storage.LeaseQuery{Item: item}))
}

// Leases implements [storage.LeaseReader].
func (r Reader) Leases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	if found, known := r.prefetchedLeases(subscription, query); known {
		return found[:min(int64(len(found)), sqlLimit(query.Limit))], nil
	}

	wantsFirstEnded := query.State == storage.OpenLease && query.Ended != nil && query.Limit > 0
	hasOtherConditions := query.Item != 0 || query.Owner != "" || query.MinAttempts != 0
	if wantsFirstEnded && !hasOtherConditions {
		if leases, err := r.endedAmongFirst(subscription, query); err != nil || len(leases) == query.Limit {
			return leases, err
		}
	}

	c := leaseConditions(subscription, query)
	limit := hiddenLimit(fmt.Sprintf("$%d", len(c.args)+1))
	return r.queryLeases(c.String()+" ORDER BY subscription, item"+limit, append(c.args, sqlLimit(query.Limit))...)
}

// firstLeases is how many leases endedAmongFirst examines at most.
const firstLeases = 2000

// endedAmongFirst is a shortcut for a query for ended leases. It searches only the subscription's
// firstLeases leases with the lowest item ids, so its result may be incomplete. For the full query
// the server may sort all ended leases, because no index lists them by item. That is slow if many
// have ended, but then the shortcut usually finds enough of them.
func (r Reader) endedAmongFirst(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	return db.Collect(r.tx, leaseDest, `
SELECT `+leaseColumns+` FROM (SELECT * FROM lease WHERE subscription = ANY(ARRAY[$1::text]) ORDER BY subscription, item`+hiddenLimit("$6")+`) AS first
WHERE NOT parked AND (until <= $2 OR granted > $3) AND ($4::bigint = 0 OR attempts < $4) ORDER BY subscription, item LIMIT $5`,
		subscription, query.Ended.UntilAtMost, query.Ended.GrantedAfter, query.BelowAttempts, query.Limit, firstLeases)
}

// EndedLeases implements [storage.LeaseReader]. Each half of the UNION reads at most limit
// rows from its own index.
func (r Reader) EndedLeases(subscription string, ended inbox.LeaseExpiry, limit int) ([]inbox.Lease, error) {
	if found, known := r.prefetchedLeases(subscription, storage.LeaseQuery{State: storage.OpenLease, Ended: &ended}); known {
		return found, nil
	}
	query := `
(SELECT ` + leaseColumns + ` FROM lease WHERE subscription = $1 AND NOT parked AND until <= $2 ORDER BY until, item` + hiddenLimit("$4") + `)
UNION ALL
(SELECT ` + leaseColumns + ` FROM lease WHERE subscription = $1 AND NOT parked AND granted > $3 AND (until > $2) IS TRUE ORDER BY granted` + hiddenLimit("$4") + ")"
	return db.Collect(r.tx, leaseDest, query, subscription, ended.UntilAtMost, ended.GrantedAfter, limit)
}

// CountLeases implements [storage.LeaseReader].
func (r Reader) CountLeases(subscription string, query storage.LeaseQuery) (int64, error) {
	if found, known := r.prefetchedLeases(subscription, query); known {
		return int64(len(found)), nil
	}
	c := leaseConditions(subscription, query)
	return r.queryNumber("SELECT count(*) FROM lease"+c.String(), c.args...)
}

const leasesOn = "SELECT " + leaseColumns + " FROM tundish_leases_on($1)"

// LeasesOn implements [storage.LeaseReader].
func (r Reader) LeasesOn(items []int64) ([]inbox.Lease, error) {
	return db.Collect(r.tx, leaseDest, leasesOn, items)
}

func (w Writer) putLease(l inbox.Lease) error {
	return w.tx.Call("tundish_put_lease", l.Subscription, l.Item, l.Owner, l.Granted, l.Until, l.Attempts, l.Parked)
}

// Park implements [storage.LeaseWriter].
func (w Writer) Park(subscription string, query storage.LeaseQuery) (int64, error) {
	if found, known := w.prefetchedLeases(subscription, query); known && len(found) == 0 {
		return 0, nil
	}
	c := leaseConditions(subscription, query)
	return w.tx.Exec("UPDATE lease SET parked = true"+c.String(), c.args...)
}

// RemoveLeases implements [storage.LeaseWriter].
func (w Writer) RemoveLeases(subscription string, query storage.LeaseQuery) error {
	c := leaseConditions(subscription, query)
	return w.tx.Later("DELETE FROM lease"+c.String(), c.args...)
}

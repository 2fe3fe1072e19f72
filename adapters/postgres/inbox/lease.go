package inbox

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// conditions builds a WHERE clause and its arguments.
type conditions struct {
	strings.Builder
	args []any
}

// add appends a condition. Each %d in it becomes the number of the next value.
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

func selected(subscription string, q storage.LeaseQuery) *conditions {
	c := &conditions{}
	c.add("subscription = $%d", subscription)
	if q.Item != 0 {
		c.add("item = $%d", q.Item)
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

func leaseDest(l *inbox.Lease) []any {
	return []any{&l.Subscription, &l.Item, &l.Owner, &l.Granted, &l.Until, &l.Attempts, &l.Parked}
}

func (r Reader) leases(rest string, args ...any) ([]inbox.Lease, error) {
	return db.Collect(r.t, leaseDest, "SELECT subscription, item, owner, granted, until, attempts, parked FROM lease"+rest, args...)
}

// Lease implements [storage.LeaseReader].
func (r Reader) Lease(subscription string, item int64) (inbox.Lease, bool, error) {
	return first(r.Leases(subscription, storage.LeaseQuery{Item: item}))
}

// Leases implements [storage.LeaseReader].
func (r Reader) Leases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	if found, known := r.knownLeases(subscription, query); known {
		return found[:min(int64(len(found)), bound(query.Limit))], nil
	}
	c := selected(subscription, query)
	return r.leases(fmt.Sprintf("%s ORDER BY item LIMIT %d", c, bound(query.Limit)), c.args...)
}

// CountLeases implements [storage.LeaseReader].
func (r Reader) CountLeases(subscription string, query storage.LeaseQuery) (int64, error) {
	if found, known := r.knownLeases(subscription, query); known {
		return int64(len(found)), nil
	}
	c := selected(subscription, query)
	return r.number("SELECT count(*) FROM lease"+c.String(), c.args...)
}

// leasesOn reads the leases on the items $1. The inner order leads the server to the index on item. If a
// vacuum has found no lease, it thinks the primary key as cheap, and would read all of it for each item.
const leasesOn = "SELECT * FROM (SELECT * FROM lease WHERE item = ANY($1) ORDER BY item) AS l ORDER BY item, subscription"

// LeasesOn implements [storage.LeaseReader].
func (r Reader) LeasesOn(items []int64) ([]inbox.Lease, error) {
	return db.Collect(r.t, leaseDest, leasesOn, items)
}

// PutLease implements [storage.LeaseWriter].
func (w Writer) PutLease(l inbox.Lease) error {
	return w.t.Call("put_lease",
		l.Subscription, l.Item, l.Owner, l.Granted, l.Until, l.Attempts, l.Parked)
}

// Park implements [storage.LeaseWriter].
func (w Writer) Park(subscription string, query storage.LeaseQuery) (int64, error) {
	if found, known := w.knownLeases(subscription, query); known && len(found) == 0 {
		return 0, nil
	}
	c := selected(subscription, query)
	return w.t.Exec("UPDATE lease SET parked = true"+c.String(), c.args...)
}

// RemoveLeases implements [storage.LeaseWriter].
func (w Writer) RemoveLeases(subscription string, query storage.LeaseQuery) error {
	c := selected(subscription, query)
	return w.t.Later("DELETE FROM lease"+c.String(), c.args...)
}

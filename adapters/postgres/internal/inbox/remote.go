package inbox

import (
	"fmt"

	"github.com/tundish-go/tundish/adapters/postgres/internal/db"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Readers implements [storage.Remote].
func (r Reader) Readers(queue string) (readers []inbox.QueueReader, err error) {
	var sub subscriptionRow
	var bound boundRow
	bindings := map[string][]inbox.Binding{}
	err = r.tx.Ask(db.Question{
		SQL: allBindings + " WHERE s.queue = $1 ORDER BY b.subscriber", Args: []any{queue}, Dest: bound.dest(),
		Next: func() {
			binding := bound.parse().Binding
			bindings[binding.Subscription] = append(bindings[binding.Subscription], binding)
		},
	}, db.Question{
		SQL: "SELECT " + subscriptionColumns + " FROM subscription AS s WHERE s.queue = $1 ORDER BY s.name", Args: []any{queue}, Dest: sub.dest(),
		Next: func() {
			readers = append(readers, inbox.QueueReader{Subscription: sub.parse(), Bindings: bindings[sub.Name]})
		},
	})
	return readers, err
}

// Exhausted implements [storage.Remote].
func (r Reader) Exhausted(attempts map[string]int64, ended inbox.LeaseExpiry) ([]string, error) {
	var names []string
	var numbers []int64
	for name, number := range attempts {
		names, numbers = append(names, name), append(numbers, number)
	}
	query := "SELECT s.name FROM unnest($1::text[], $2::bigint[]) AS s (name, most), LATERAL (" +
		fmt.Sprintf(exhaustedLeasesSQL, "s.name", "s.most", "$3", "$4") + " LIMIT 1) AS l"
	return db.Collect(r.tx, func(name *string) []any { return []any{name} }, query, names, numbers, ended.UntilAtMost, ended.GrantedAfter)
}

// LastLeases implements [storage.LeaseReader].
func (r Reader) LastLeases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	c := leaseConditions(subscription, query)
	limit := hiddenLimit(fmt.Sprintf("$%d", len(c.args)+1))
	return r.queryLeases(c.String()+" ORDER BY subscription DESC, item DESC"+limit, append(c.args, sqlLimit(query.Limit))...)
}

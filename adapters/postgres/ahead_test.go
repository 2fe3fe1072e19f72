package postgres_test

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// A reader asks for a binding, and then for what has come with it: more items, acks and leases
// than come at once, and some that are too large for it. Another reader asks only for the latter.
// Rules: PG-6.3
func TestReadAheadEqualsLaterQueries(t *testing.T) {
	store := direct(t).Open(t)
	defer store.Close()
	for name, size := range map[string]struct{ items, large, claims int }{
		"few": {10, 0, 3}, "many": {80, 0, 70}, "large": {40, 7, 2}, "claimed": {20, 0, 20}, "none": {0, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			ids := fill(t, store, name, size.items, size.large, size.claims)
			want, got := answers(t, store, name, ids, false), answers(t, store, name, ids, true)
			for i := range want {
				if got[i] != want[i] {
					t.Errorf("it came ahead as\n%.500s, and is\n%.500s", got[i], want[i])
				}
			}
		})
	}
}

// fill stores a subscription with items, of which every so many is large, and claims the first
// ones.
func fill(t *testing.T, store storage.Store, name string, items, large, claims int) (ids []int64) {
	t.Helper()
	keys := []string{"a", "b"}
	err := store.Update(t.Context(), func(w storage.Writer) error {
		errs := []error{w.PutSubscription(inbox.Subscription{Name: name, Rules: inbox.DefaultRules(name)})}
		for i := range items {
			payload := []byte("1")
			if large > 0 && i%large == large-1 {
				payload = bytes.Repeat([]byte("1"), 5000)
			}
			id, err := w.Insert(inbox.Item{Queue: name, Key: &keys[i%2], Payload: payload, CreatedAt: 1000})
			ids, errs = append(ids, id), append(errs, err)
		}
		for i, id := range ids[:claims] {
			errs = append(errs, w.PutAck(inbox.Ack{Subscription: name, Item: id, Owner: "w", At: 1000}))
			if i%2 == 0 {
				errs = append(errs, w.PutLease(inbox.Lease{Subscription: name, Item: id, Owner: "w", Granted: 1, Until: int64(i), Attempts: 1, Parked: i%4 == 0}))
			}
		}
		return errors.Join(append(errs, w.PutBinding(inbox.Binding{Subscription: name, Subscriber: "w", Position: ids0(ids)}))...)
	})
	if err != nil {
		t.Fatal(err)
	}
	return ids
}

// ids0 is the first id, which has been read.
func ids0(ids []int64) int64 {
	if len(ids) == 0 {
		return 0
	}
	return ids[0]
}

// answers asks everything about a subscription in one snapshot, after its binding if ahead.
func answers(t *testing.T, store storage.Store, name string, ids []int64, ahead bool) (all []string) {
	t.Helper()
	add := func(what string, value any, err error) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, fmt.Sprintf("%s: %+v", what, value))
	}
	err := store.View(t.Context(), func(r storage.Reader) error {
		if ahead {
			if _, found, err := r.Bound(name, "w"); err != nil || !found {
				t.Errorf("bound: %t, %v", found, err)
			}
		}
		from := ids0(ids)
		key := "b"
		for i, scan := range []storage.Scan{
			{After: from}, {After: from, HeadsOnly: true}, {After: from, Limit: 3}, {After: from, Limit: 60}, {After: from, Key: &key, Limit: 30},
			{After: from + 20}, {After: from + 50}, {After: from, Through: from + 10}, {After: from, Through: from + 45}, {}, {After: from, Descending: true, Limit: 2},
		} {
			scan.Queue = name
			var found []string
			err := r.Scan(scan, func(i inbox.Item) (bool, error) {
				found = append(found, fmt.Sprint(i.ID, i.Key == nil, len(i.Payload), i.CreatedAt))
				return true, nil
			})
			add(fmt.Sprintf("scan %d", i), found, err)
		}
		for _, query := range []storage.LeaseQuery{
			{}, {State: storage.OpenLease}, {State: storage.ParkedLease, Limit: 2}, {Item: from}, {MinAttempts: 2},
			{Ended: &inbox.LeaseExpiry{UntilAtMost: 9, GrantedAfter: 60}, BelowAttempts: 5},
		} {
			leases, err := r.Leases(name, query)
			add("leases", leases, err)
			n, err := r.CountLeases(name, query)
			add("their number", n, err)
		}
		for _, span := range []inbox.Span{{}, {After: from}, {After: from, Through: from + 9}, {After: from + 9, Through: from + 60}} {
			claimed, err := r.Claimed(name, span.After, span.Through)
			add("claimed", claimed, err)
		}
		for _, id := range ids {
			ack, found, err := r.Ack(name, id)
			add(fmt.Sprintf("ack %t", found), ack, err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// The server ends the connections of a process that stays, as after a restart. The next view asks
// again on a new connection.
// Rules: PG-6.3
func TestQueryIsRepeatedAfterALostConnection(t *testing.T) {
	p := direct(t).(place)
	store := p.Open(t)
	defer store.Close()
	fill(t, store, "s", 3, 0, 0)
	for i := range 3 {
		err := store.View(t.Context(), func(r storage.Reader) error {
			bound, err := r.BoundBy("w")
			if len(bound) != 1 {
				t.Errorf("view %d found %d bindings, want 1", i, len(bound))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		if i == 1 {
			p.server.Query(t, "SELECT count(pg_terminate_backend(pid, 5000)) FROM pg_stat_activity WHERE application_name = $1", p.schema)
		}
	}
}

package app

import (
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// This file has all type assertions for optional ports, which are the interfaces that a store may
// implement in addition to [storage.Store]. The functions whose names begin with "as" return nil if
// the store or transaction lacks the port. The comment of [storage.Store] lists the ports for
// authors of wrappers. The ports that are not released are in package private.

func asStateReader(r storage.Reader) storage.StateReader      { return as[storage.StateReader](r) }
func asStateWriter(w storage.Writer) storage.StateWriter      { return as[storage.StateWriter](w) }
func asBulkReader(r storage.Reader) storage.BulkReader        { return as[storage.BulkReader](r) }
func asSubscribed(r storage.Reader) storage.SubscribedReader  { return as[storage.SubscribedReader](r) }
func asAckRemover(w storage.Writer) storage.AckRemover        { return as[storage.AckRemover](w) }
func asServerTx(w storage.Writer) serverTx                    { return as[serverTx](w) }
func asOutbox(s storage.Store) storage.Outbox                 { return as[storage.Outbox](s) }
func asWatched(s storage.Store) storage.Watched               { return as[storage.Watched](s) }
func asFinder(r storage.Reader) storage.Finder                { return as[storage.Finder](r) }
func asEndedLeases(r storage.Reader) storage.EndedLeaseReader { return as[storage.EndedLeaseReader](r) }

func asContentIdentifier(r storage.Reader) private.ContentIdentifier {
	return as[private.ContentIdentifier](r)
}

// as returns v as the interface Port, or nil if v does not implement that interface.
func as[Port any](v any) Port {
	port, _ := v.(Port)
	return port
}

// requirePort returns v as a Port, or an error with code Unsupported if v lacks the port.
func requirePort[Port any](v any, text, remedy string) (port Port, err error) {
	port, ok := v.(Port)
	if !ok {
		err = &domain.Error{Code: domain.Unsupported, Text: text, Remedy: remedy}
	}
	return port, err
}

func (in *Inbox) maintenance() (storage.Maintenance, error) {
	return requirePort[storage.Maintenance](in.store, "the store has no file", "use a store on SQLite")
}

func (in *Inbox) archive() (storage.Archive, error) {
	return requirePort[storage.Archive](in.store, "the store can neither be exported nor imported", "")
}

var errNoStates error = &domain.Error{
	Code: domain.Unsupported, Text: "the store keeps no states", Remedy: "implement storage.StateWriter in its transactions",
}

// viewStates runs fn on the states of a snapshot. It fails if the store has no states.
func (in *Inbox) viewStates(ctx context.Context, fn func(storage.StateReader) error) error {
	return viewAs(ctx, in.store, fn, errNoStates)
}

// viewFinder runs fn on a snapshot. It fails if the snapshot is not a [storage.Finder].
func (in *Inbox) viewFinder(ctx context.Context, fn func(finder) error) error {
	return viewAs(ctx, in.store, fn, &domain.Error{Code: domain.Unsupported, Text: "the store cannot search several queues", Remedy: "implement storage.Finder in its transactions"})
}

func viewAs[Port any](ctx context.Context, store storage.Store, fn func(Port) error, missing error) error {
	return store.View(ctx, func(r storage.Reader) error {
		if port, ok := r.(Port); ok {
			return fn(port)
		}
		return missing
	})
}

// updateWithStates runs the transaction of a publish, which needs the states to respect the
// remembered limits of other owners (RET-5). A user's wrapper around one of this module's stores
// may hide the states.
func (in *Inbox) updateWithStates(ctx context.Context, fn func(storage.Writer) error) error {
	var states storage.StateWriter
	return in.store.Update(private.WithStates(ctx, &states), func(tx storage.Writer) error {
		if states != nil && asStateWriter(tx) == nil {
			tx = writerWithStates{tx, states}
		}
		return fn(tx)
	})
}

type writerWithStates struct {
	storage.Writer
	storage.StateWriter
}

// serverTx is a transaction of a store on a server, where bulk reads save round trips.
type serverTx interface {
	storage.Writer
	storage.StateWriter
	storage.BulkReader
}

type finder interface {
	storage.Reader
	storage.Finder
}

// versionOf returns nil if the store has no versions.
func versionOf(r storage.Reader) (any, error) {
	if r, ok := r.(private.Versioned); ok {
		return r.Version()
	}
	return nil, nil
}

// isOnServer reports whether a store is on a database server.
func isOnServer(store storage.Store) bool {
	_, ok := store.(storage.Operated)
	return ok
}

// boundByEach returns the bindings of all the subscribers. For two subscribers, it needs only one
// query if the store supports that.
func boundByEach(r storage.Reader, subscribers []string) (all []inbox.BoundSubscription, _ error) {
	if pair, ok := r.(storage.BindingPairReader); ok && len(subscribers) == 2 {
		return pair.BoundByBoth(subscribers[0], subscribers[1])
	}
	for _, subscriber := range subscribers {
		more, err := r.BoundBy(subscriber)
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}
	return all, nil
}

// minBulk is the smallest number of records for which one bulk write is faster than separate
// writes.
const minBulk = 6

// putAll stores records in bulk if the store can, and else one by one.
func putAll[T any](tx storage.Writer, records []T, one func(T) error, all func(storage.BulkWriter, []T) error) error {
	if bulk, ok := tx.(storage.BulkWriter); ok && len(records) >= minBulk {
		return all(bulk, records)
	}
	for _, record := range records {
		if err := one(record); err != nil {
			return err
		}
	}
	return nil
}

// upcomingOf reads a consumer's binding and the leases on the items in leased. A server also
// returns the next n items in the same round trip.
func upcomingOf(r storage.Reader, c *Consumer, n int, leased []int64) (u storage.Upcoming, err error) {
	if server, ok := r.(storage.BulkReader); ok {
		u, err = server.Upcoming(c.Subscription, c.Subscriber, n, leased)
	} else {
		u.Leases, err = r.LeasesOn(leased)
	}
	if err == nil && u.Bound == (inbox.BoundSubscription{}) {
		u.Bound, err = requireBound(r, c.Subscription, c.Subscriber)
	}
	return u, err
}

// dedupesOf returns the records that exist for the given dedupe ids in a queue.
func dedupesOf(r storage.Reader, queue string, ids []string) (records []inbox.Dedupe, err error) {
	if server, ok := r.(storage.BulkReader); ok && len(ids) > 1 {
		return server.DedupesOf(queue, ids)
	}
	for _, id := range ids {
		record, found, err := r.Dedupe(queue, id)
		if err != nil {
			return nil, err
		}
		if found {
			records = append(records, record)
		}
	}
	return records, nil
}

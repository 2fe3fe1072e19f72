package app

import (
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/optimistic"
	"github.com/tundish-go/tundish/internal/lib/bulk"
	"github.com/tundish-go/tundish/internal/lib/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// This file has all probes for optional ports. [storage.Store] lists them for wrappers.

func asStateReader(r storage.Reader) storage.StateReader     { return as[storage.StateReader](r) }
func asStateWriter(w storage.Writer) storage.StateWriter     { return as[storage.StateWriter](w) }
func asBulkReader(r storage.Reader) storage.BulkReader       { return as[storage.BulkReader](r) }
func asSubscribed(r storage.Reader) storage.SubscribedReader { return as[storage.SubscribedReader](r) }
func asAckRemover(w storage.Writer) storage.AckRemover       { return as[storage.AckRemover](w) }
func asServerTx(w storage.Writer) serverTx                   { return as[serverTx](w) }
func asContentIdentifier(r storage.Reader) contentIdentifier { return as[contentIdentifier](r) }
func asOutbox(s storage.Store) storage.Outbox                { return as[storage.Outbox](s) }
func asWatched(s storage.Store) storage.Watched              { return as[storage.Watched](s) }
func asOptimisticPublisher(s storage.Store) optimisticPublisher {
	return private.Of[optimisticPublisher](s)
}
func asFinder(r storage.Reader) storage.Finder                { return as[storage.Finder](r) }
func asEndedLeases(r storage.Reader) storage.EndedLeaseReader { return as[storage.EndedLeaseReader](r) }
func asBulkTx(r storage.Reader) bulk.Tx                       { return private.Of[bulk.Tx](r) }

// as returns nil if v lacks the port.
func as[Port any](v any) Port {
	port, _ := v.(Port)
	return port
}

// requirePort returns an error with code Unsupported if v lacks the port.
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

func (in *Inbox) viewStates(ctx context.Context, fn func(storage.StateReader) error) error {
	return viewAs(ctx, in.store, fn, errNoStates)
}

// viewFinder is View for what needs a [storage.Finder].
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

// updateWithStates is Update for a publish. If a wrapper hides the states of one of our stores, it
// gets them through the context, because they say what other owners keep (RET-5).
func (in *Inbox) updateWithStates(ctx context.Context, fn func(storage.Writer) error) error {
	var states storage.StateWriter
	return in.store.Update(context.WithValue(ctx, (*storage.StateWriter)(nil), &states), func(tx storage.Writer) error {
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

// serverTx is a transaction on a server.
type serverTx interface {
	storage.Writer
	storage.StateWriter
	storage.BulkReader
}

// optimisticPublisher returns the id of the item, or 0 if it has stored nothing. Tried says that it has asked its server.
type optimisticPublisher = func(context.Context, optimistic.Publish) (id int64, tried bool, err error)

type finder interface {
	storage.Reader
	storage.Finder
}

// versioned is a reader of a store that can identify its version. If two versions are
// equal (==), nothing was committed between them. If they differ, something may have
// changed. A transaction must ask before its first change.
type versioned interface {
	Version() (any, error)
}

// versionOf returns nil if the store has no versions.
func versionOf(r storage.Reader) (any, error) {
	if r, ok := r.(versioned); ok {
		return r.Version()
	}
	return nil, nil
}

// contentIdentifier is a reader of a store that can identify its content. While the value
// stays equal (==), an id means the same item.
type contentIdentifier interface {
	Content() (any, error)
}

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

// minBulk is the number of records from which one large write is faster than small ones.
const minBulk = 6

// putAll stores records in bulk if the store can, and else one by one.
func putAll[T any](tx storage.Writer, records []T, one func(T) error, all func(storage.BulkWriter, []T) error) error {
	if server, ok := tx.(storage.BulkWriter); ok && len(records) >= minBulk {
		return all(server, records)
	}
	for _, record := range records {
		if err := one(record); err != nil {
			return err
		}
	}
	return nil
}

// upcomingOf reads the facts of a consumer's transaction. Only a server sends the next n items too.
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

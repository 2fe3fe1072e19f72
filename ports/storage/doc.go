// Package storage defines everything that tundish requires from a database. Start with [Store]. The records that a
// store keeps are defined in the packages domain/inbox and domain/outbox. A code such as (STO-1) names a rule in
// docs/rules.md.
//
// A store only persists data. It does not apply rules, read a clock, or generate ids other than the next number in a
// sequence. There are two exceptions: a server can report its time, and the PostgreSQL store duplicates some rules in
// SQL to save round trips (see [Capabilities]).
//
// # Choosing a store
//
// tundish.Open chooses a store for you. To choose one yourself, open it, pass it to app.New, and close it when you are
// done. These packages are in the adapters directory:
//
//	package       how to open a store
//	sqlite_cgo    sqlitecgo.Open(ctx, path, sqlitecgo.Options{Expressions: jq.New()})
//	sqlite_wasm   sqlitewasm.Open(ctx, path, sqlitewasm.Options{Expressions: jq.New()})
//	postgres      postgres.Open(url)
//	memory        memory.New().Open()
//
// The following code runs a worker on any store, including your own. The jq and payload packages are also in the
// adapters directory.
//
//	chosen, err := app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()})
//	if err != nil {
//		return err
//	}
//	shipping := app.Consumer{Subscription: "shipping", Queue: "orders"}
//	return chosen.Consume(ctx, shipping, func(ctx context.Context, d app.Delivery) error {
//		return ship(ctx, d.Payload)
//	})
//
// An inbox that you create in this way does not read a configuration file. To use Cancel and Outbox, wrap the inbox as
// &tundish.Inbox{Inbox: chosen}. The resulting inbox can publish within your own transaction only if the store is an
// unwrapped PostgreSQL store.
//
// # Three rules
//
//  1. Every feature is a required method of [Reader], [Writer] or [Outbox], so the compiler tells you what your store
//     is missing, and package porttest checks each method.
//  2. An optional capability is a value that may be nil: a field of [Capabilities], or the result of [Reader.Lines] or
//     [Reader.Remote]. Package app never inspects the type of a store, so a wrapper loses nothing.
//  3. A caller's options are passed as arguments. A context carries only what belongs to the call itself: its deadline,
//     [Urgency] and [IsDatabaseRequired]. A store may ignore the last two.
//
// A release may add methods to these interfaces. Any additions are listed in the changelog.
//
// # Writing a store
//
// You need two types. One is the [Store], which runs transactions. The other is a transaction, which can serve as both
// [Reader] and [Writer]. Both of these are composed of small interfaces whose comments define the contract; you can
// read them with go doc -all. Most methods are a lookup in one table or a loop over it. Looping over all rows is slow,
// but correct.
//
// Start by stubbing out the optional parts:
//
//	type Store struct {
//		storage.NoOutbox // no prompts, and no Capabilities
//		db *bolt.DB
//	}
//
//	func (tx) Version() (any, error)  { return nil, nil }
//	func (tx) Content() (any, error)  { return nil, nil }
//	func (tx) Remote() storage.Remote { return nil }
//	func (tx) Lines() storage.Lines   { return nil }
//	func (tx) CreateLines() error {
//		return &domain.Error{Code: domain.Unsupported, Text: "this store cannot order jobs by key"}
//	}
//
// Then implement View, Update, Check and Close, followed by the methods for the tables below. The record types are
// defined in domain/inbox.
//
//	record         key                              deleted together with
//	Item           ID
//	Subscription   Name
//	Binding        Subscription, Subscriber         its subscription
//	Ack            Subscription, Item               its item or its subscription
//	Lease          Subscription, Item               its item or its subscription, and by an ack
//	Failure        Item, Subscription, Number       its item or its subscription
//	Shown          Subscription, Subscriber, Item   its item or its binding, and by an ack
//	Dedupe         Queue, ID
//	Scheduled      Number
//	State          Name
//
// A store also keeps the three sequences described by [inbox.Last], and the time of each subscriber's last delivery.
// Check reports each subscription whose Broken field is set, and any damage that your database can detect. A store sets
// Broken when it cannot parse the rules that it has stored (see [inbox.RulesFor]), which never happens in a map-based
// store.
//
// In a map-based store, have Update modify a copy and swap it in on commit, so that View needs no lock. For the write
// lock, use a channel, because the wait must be cancelable through the context. This also applies to bbolt, whose own
// lock cannot be interrupted. Give bbolt a large InitialMmapSize, or an Update will have to wait for all open Views
// whenever the file grows. Package porttest shows how to test the result.
//
// # Data requirements
//
// A store keeps every field of a record, returns each value byte for byte, and compares names bytewise. It must not
// decode and re-encode a payload's JSON. A nil Key differs from an empty one. Inbox times are whole Unix seconds, and
// outbox times have millisecond precision.
//
//	value                                                   maximum size
//	a payload                                               16 MiB
//	the name of a queue, a key, a dedupe id                 255 bytes of UTF-8
//	the name of a subscription or a subscriber              64 bytes
//	the note of an ack                                      4096 bytes
//	the error of a failure                                  1 KiB
//	the name of a state; its data                           1024 bytes; 1 MiB
//	a workspace, a session, a user, a client's message id   255 bytes of UTF-8
//	the text of a prompt; its model; its last error         100 KiB; 16 KiB; 1 KiB
//	a filter, a template, a filter's last error             any length
//	ids, counts and times                                   64 bits
//
// # Results and errors
//
// Slices are ordered as described in each method's comment. If nothing is found, the result is empty, and there is no
// error. A store shares no memory with its caller: it copies the payloads, keys and data that it keeps or returns.
// Acks, Failures, LeasesOn and ShownOn may be passed unknown or duplicate ids. Neither kind adds anything to the
// result.
//
// Errors are *[domain.Error] values with an appropriate code, such as Busy, Full, ReadOnly or Corrupt. If a context has
// ended, the code is Deadline, and Err is its [context.Cause]. A call that violates a documented precondition fails
// with code Internal.
//
// # Wrapping a store
//
// Embed a [Store], a [Reader] or a [Writer], and override what you need. A wrapper keeps every feature and sees every
// transaction. In exchange, it gives up the [Shortcuts], which improve performance on a server. To customize backups,
// the clock or anything else in [Capabilities], override the Capabilities method and set that field. A Backup or Clock
// method on the wrapper is never called.
//
// The following wrapper times the inbox's writes. Override View in the same way to time its reads.
//
//	type timed struct{ storage.Store }
//
//	func (s timed) Update(ctx context.Context, fn func(storage.Writer) error) error {
//		defer func(began time.Time) { log.Print(time.Since(began)) }(time.Now())
//		return s.Store.Update(ctx, fn)
//	}
//
// The Timing example, in example_timing_test.go, covers the outbox too.
package storage

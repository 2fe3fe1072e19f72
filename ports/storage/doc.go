// Package storage defines all that tundish asks of a database. Start with [Store]. The records that a store keeps
// are in the packages domain/inbox and domain/outbox, and a mark such as (STO-1) names a rule in docs/rules.md.
//
// A store only keeps facts. It decides no rules, reads no clock, and invents no ids except the next number of a
// sequence. A server can report its time, though, and our PostgreSQL store repeats some rules in SQL to save round
// trips: see [Capabilities].
//
// # Choosing a store
//
// tundish.Open chooses a store for you. To choose one in code, open it, pass it to app.New, and close it when you are
// done. These packages are in the folder adapters:
//
//	package       opens its store with
//	sqlite_cgo    sqlitecgo.Open(ctx, path, sqlitecgo.Options{Expressions: jq.New()})
//	sqlite_wasm   sqlitewasm.Open(ctx, path, sqlitewasm.Options{Expressions: jq.New()})
//	postgres      postgres.Open(url)
//	memory        memory.New().Open()
//
// This runs a worker on any store, including your own. The packages jq and payload are in adapters too.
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
// Such an inbox reads no configuration. To get Cancel and Outbox, write &tundish.Inbox{Inbox: chosen}.
// That can publish in your transaction only on an unwrapped PostgreSQL store.
//
// # Three rules
//
//  1. A feature is a required method of [Reader], [Writer] or [Outbox]. So the compiler tells you what your store
//     lacks, and package porttest checks each method.
//  2. What only some stores can do is a value that may be nil: a field of [Capabilities], or the result of
//     [Reader.Lines] or [Reader.Remote]. Package app never looks at the type of a store, so a wrapper loses nothing.
//  3. What a caller wants is an argument. A context carries only what belongs to the call itself: its deadline,
//     [Urgency] and [IsDatabaseRequired]. A store may ignore the last two.
//
// A release may add methods to these interfaces. The changelog then lists them.
//
// # Writing a store
//
// You need two types. One is the [Store], which runs transactions. The other is a transaction, which can serve as
// both [Reader] and [Writer]. Those two consist of small interfaces, whose comments are the contract: read them with
// go doc -all. Most methods are a lookup or a loop over one table, and a loop over all rows is correct, if slow.
//
// Begin by leaving out all that a store may lack:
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
// Then write View, Update, Check and Close, and the methods for these tables. The types are those of domain/inbox.
//
//	record         its key                          is deleted together with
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
// A store also keeps the three sequences of [inbox.Last], and the time of each subscriber's last delivery. Check
// reports each subscription whose field Broken is set, and any damage that your database can find. A store sets Broken
// when it cannot parse the rules that it has stored: see [inbox.RulesFor]. On maps, that never happens.
//
// On maps, let Update change a copy and publish it at the commit, so that View needs no lock. For the write lock,
// use a channel, because the wait must end with the context. That holds for bbolt too, whose own lock cannot be
// interrupted. Give bbolt a large InitialMmapSize, or an Update waits for each View when the file grows. Package
// porttest shows how to test the result.
//
// # What a store must hold
//
// A store keeps every field of a record, returns each value byte for byte, and compares names bytewise. It must not
// decode and encode the JSON of a payload. A nil Key differs from an empty one. The inbox's times are whole Unix
// seconds, and the outbox's have milliseconds.
//
//	value                                                   up to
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
// Slices have the order that the method's comment describes. If nothing is found, the result is empty, and there is
// no error. A store shares no memory with its caller: it copies the payloads, keys and data that it keeps or returns.
// Acks, Failures, LeasesOn and ShownOn may get unknown or repeated ids, which add nothing to the result.
//
// Errors are *[domain.Error] values with a fitting code, such as Busy, Full, ReadOnly or Corrupt. If a context has
// ended, the code is Deadline, and Err is its [context.Cause]. A call that breaks a condition of its comment fails
// with the code Internal.
//
// # Wrapping a store
//
// Embed a [Store], a [Reader] or a [Writer], and override what you need. A wrapper keeps every feature, and sees each
// transaction. For that it does without the [Shortcuts], which matter on a server. To change a backup, the clock or
// anything else in [Capabilities], override the method Capabilities and set that field. A method Backup or Clock on
// the wrapper is never called.
//
// This times the writes of the inbox. Override View in the same way for its reads.
//
//	type timed struct{ storage.Store }
//
//	func (s timed) Update(ctx context.Context, fn func(storage.Writer) error) error {
//		defer func(began time.Time) { log.Print(time.Since(began)) }(time.Now())
//		return s.Store.Update(ctx, fn)
//	}
//
// The example Timing, in example_timing_test.go, covers the outbox too.
package storage

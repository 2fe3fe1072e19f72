package app

import (
	"context"
	"errors"
	"sync"

	"github.com/tundish-go/tundish/app/internal/group"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// Options are the arguments of New. Store, Expressions and Payloads are required.
type Options struct {
	Store       storage.Store
	Expressions ports.Expressions
	Payloads    ports.Payloads
	// Clock is that of the store if it is nil, or else ports.SystemClock.
	Clock ports.Clock
	// Retention returns the limits of a queue. If it is nil, every queue has
	// inbox.DefaultRetention (CFG-2).
	Retention func(queue string) inbox.Retention
	// Configured reports whether somebody has chosen a queue's limits. Such a limit is exact, also if
	// it equals the default. If it is nil and Retention is not, a limit that equals the default spares
	// dead letters and jobs that wait (RET-6), but is not applied in steps (RET-7).
	Configured func(queue string) bool
	// Owner names where Retention comes from. The store remembers limits that keep more than
	// the default under this name, and other publishers respect them (RET-5). The default is
	// the host name and the name of the program. It is called at most once, when it is needed.
	Owner func() string
}

// Inbox has the use cases of the inbox. It is safe for concurrent use. Its concurrent
// publishes share commits, and so do its acks (LIB-1). Several Inboxes
// can use one database, also in different processes.
type Inbox struct {
	store       storage.Store
	clock       ports.Clock
	expressions ports.Expressions
	payloads    ports.Payloads
	retention   func(queue string) inbox.Retention
	configured  func(queue string) bool // nil if that is not known
	owner       func() string

	publishes      *group.Group[*publishCall]
	acks           *group.Group[*ackCall]
	notifier       *publishNotifier
	limitsDecoder  *limitsDecoder
	retentionCache *retentionCache
	warnedQueues   *sync.Map // queues that have lost items without a subscription
}

// New returns an Inbox. It does not use the store yet. The caller must close the store.
func New(o Options) (*Inbox, error) {
	if o.Store == nil || o.Expressions == nil || o.Payloads == nil {
		return nil, errors.New("app: Options needs Store, Expressions and Payloads")
	}
	if o.Clock == nil {
		o.Clock = storage.ClockOf(o.Store)
	}
	switch {
	case o.Owner != nil:
	case o.Retention != nil:
		o.Owner = programName
	default: // it must not end the limits of another Inbox in this program
		o.Owner = func() string { return "" }
	}
	if o.Retention == nil {
		o.Retention = func(string) inbox.Retention { return inbox.DefaultRetention() }
		o.Configured = func(string) bool { return false }
	}
	in := &Inbox{
		store: o.Store, clock: o.Clock, expressions: o.Expressions, payloads: o.Payloads, retention: o.Retention, configured: o.Configured,
		owner: sync.OnceValue(o.Owner), limitsDecoder: new(limitsDecoder), notifier: new(publishNotifier), retentionCache: new(retentionCache), warnedQueues: new(sync.Map),
	}
	in.publishes = &group.Group[*publishCall]{Commit: in.commitPublishes, Shortcut: in.publishOptimistically}
	in.acks = &group.Group[*ackCall]{Commit: in.commitAcks}
	return in, nil
}

// Now returns the time for the rules, in whole Unix seconds. It reads an empty snapshot if
// the store has the time and was not used yet (CLOCK-1).
func (in *Inbox) Now(ctx context.Context) (int64, error) {
	if !in.clock.Now().IsZero() {
		return in.now(), nil
	}
	err := in.store.View(ctx, func(storage.Reader) error { return nil })
	return in.now(), err
}

// now is Now inside of a transaction, or after one.
func (in *Inbox) now() int64 { return in.clock.Now().Unix() }

// Package backdoor declares what package db offers to package postgres without an exported name.
package backdoor

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
)

// DB is the offer of a db.DB.
type DB struct {
	OneShot oneshot.Func
	// HasReadFunctions reports whether the SQL functions with unversioned.ReadSuffix are known to be usable.
	HasReadFunctions func() bool
	// HasLookupFunctions does the same for those with unversioned.LookupSuffix.
	HasLookupFunctions func() bool
	// WriterIdleTimeout lets a test lift the limit of PG-4.1, before the first transaction.
	WriterIdleTimeout *time.Duration

	// These implement the fields of [private.Store] with the same names.
	Poll             func(context.Context, inbox.BoundSubscription, int64) (private.Prospect, bool, error)
	Prepare          func(ctx context.Context, building func(index string)) (private.Preparation, error)
	WarnIfUnprepared func(ctx context.Context, warn func(line string))
}

// Of returns the offer of a db.DB.
func Of(db any) DB { return private.Of[DB](db) }

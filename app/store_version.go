package app

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// resetIfRestored discards the cached results of expressions if the database was restored from a
// backup since the last plan, because an id may now refer to a different item.
func (p *pullRun) resetIfRestored(r storage.Reader) error {
	identifier := asContentIdentifier(r)
	if identifier == nil {
		return nil
	}
	content, err := identifier.Content()
	if err == nil && content != p.contentID {
		if p.contentID != nil { // nil also if a wrapper has hidden Content from the snapshot
			clear(p.evaluators)
		}
		p.contentID = content
	}
	return err
}

// planLocked repeats the plan of planSnapshot under the write lock. It reuses that plan if the
// database is unchanged and it is still the same second.
func (p *pullRun) planLocked(ctx context.Context, tx storage.Writer, plan inbox.Plan) (inbox.Plan, error) {
	version, err := versionOf(tx)
	if err != nil {
		return plan, err
	}
	now := p.in.now()
	if version != nil && version == p.snapshotVersion && now == p.now {
		return plan, nil
	}
	p.now = now
	return p.plan(ctx, tx, false)
}

// Version returns an opaque value that identifies the state of the store. While it stays equal
// (==), nothing was committed to the inbox. It is nil if there is no database yet, or if the store
// has no versions.
func (in *Inbox) Version(ctx context.Context) (version any, err error) {
	err = in.store.View(ctx, func(r storage.Reader) (err error) {
		version, err = versionOf(r)
		return err
	})
	return version, err
}

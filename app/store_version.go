package app

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// resetIfRestored deletes all results if a restore has replaced the items.
func (p *pullRun) resetIfRestored(r storage.Reader) error {
	named := asContentIdentifier(r)
	if named == nil {
		return nil
	}
	content, err := named.Content()
	if err == nil && content != p.contentID {
		if p.contentID != nil { // a wrapper may have hidden it from the snapshot
			clear(p.evaluators)
		}
		p.contentID = content
	}
	return err
}

// planLocked makes the plan of planSnapshot again, under the lock. If nothing has changed and it is
// still the same second, the plan is the same.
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

// Version identifies the content of the store. While it stays equal (==), nothing was
// committed to the inbox. It is nil if there is no database yet.
func (in *Inbox) Version(ctx context.Context) (version any, err error) {
	err = in.store.View(ctx, func(r storage.Reader) (err error) {
		version, err = versionOf(r)
		return err
	})
	return version, err
}

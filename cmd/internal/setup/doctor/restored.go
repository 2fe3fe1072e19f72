package doctor

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// restorableStore is a store that another tool can have restored.
type restorableStore interface {
	AfterRestore(ctx context.Context, hold outbox.Hold) (held int64, err error)
}

// prepareAfterRestore makes the database usable after another tool has restored it (SRV-2.5, CARE-3.10).
func (d *diagnosis) prepareAfterRestore(ctx context.Context, store service.Store, in *app.Internal) error {
	restorable, ok := store.(restorableStore)
	if !ok {
		d.bad("restored", "this kind of database cannot be restored", "leave out --restored")
		return nil
	}

	held, err := restorable.AfterRestore(ctx, outbox.Hold{Reason: "restored from a backup", Since: d.deps.Now()})
	if session.AwaitsMigration(err) {
		d.bad("restored", "the backup is from an earlier release, so nothing was changed yet", "after the upgrade below, run "+d.commandLine("doctor", "--restored")+" again")
	}
	if err != nil {
		return err
	}
	d.good("restored", "new ids are higher than all that were given after the backup")
	if held > 0 {
		d.add("restored", settings.Note, humanize.Count(held, "workspace")+" of the outbox paused until outbox unpark, because prompts may have been sent after the backup", "see "+d.commandLine("outbox", "list"))
	}

	if address.Is(d.path) {
		return nil // its sessions may run on other machines
	}
	if err := d.deps.Database.Sessions().AfterRestore(ctx, in); err != nil {
		d.add("restored", settings.Note, "sessions may not get their old names back: "+err.Error(), "")
	}
	return nil
}

package doctor

import (
	"context"
	"errors"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// checkPrograms names each program of which hooks would refuse the only copy (HOOK-9.4). It says nothing of one that
// is not installed, because most users need only some of them.
func (d *diagnosis) checkPrograms(ctx context.Context) {
	if d.path == "" { // without a database, the sessions are unknown
		return
	}

	for _, program := range []string{"git", "gh", "glab", "tea", "ssh", "codex"} {
		_, err := searchpath.Find(ctx, program)
		refused, isRefused := errors.AsType[*searchpath.RefusedError](err)
		if !isRefused {
			continue
		}

		state := settings.Note
		if program == "git" && d.deps.Database.Sessions().IsPollerNeeded() {
			state = settings.Bad
		}
		d.add("programs", state, "hooks do not run "+program+", because "+refused.Error(),
			"install "+program+" outside that folder too, and restart your agents with it on the PATH")
	}
}

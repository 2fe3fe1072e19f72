package doctor

import (
	"cmp"
	"errors"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain/inbox"
)

// checkPrograms names each program of which hooks would refuse the only copy (HOOK-9.4). It says nothing of one that
// is not installed, because most users need only some of them.
func (d *diagnosis) checkPrograms() {
	if d.path == "" { // without a database, the sessions are unknown
		return
	}

	for _, program := range []string{"git", "gh", "glab", "tea", "ssh", "codex"} {
		_, err := d.deps.Lookup.FindWithoutStartFolders(program)
		if refused, isRefused := errors.AsType[*searchpath.RefusedError](err); isRefused {
			d.addRefusedProgram(program, refused)
			continue
		}

		_, err = d.deps.Lookup.Find(program)
		if refused, isRefused := errors.AsType[*searchpath.RefusedError](err); isRefused {
			d.add("programs", settings.Note, "if you start an agent here, hooks will not run "+program+", because "+refused.Error(),
				"before that, "+installOutside(program))
		}
	}
}

// addRefusedProgram reports a program that hooks lack now, because of an open session or the database's place.
func (d *diagnosis) addRefusedProgram(program string, refused *searchpath.RefusedError) {
	reason, remedy := "that folder holds the database", "move the database into a folder of its own"
	isWatching := d.watchesBuilds()
	for _, s := range d.deps.Database.Sessions().Living() {
		isWatching = isWatching || slices.Contains(s.Recipes, inbox.WatchQueue) // without git, no session is polled
		if s.Folder == refused.Folder {
			reason = "the session " + cmp.Or(s.Name, "of "+s.Host) + " is open in that folder"
			remedy = "close that session, or " + installOutside(program)
		}
	}

	state := settings.Note
	if program == "git" && isWatching {
		state = settings.Bad
	}
	d.add("programs", state, "hooks do not run "+program+", because "+refused.Error()+": "+reason, remedy)
}

func installOutside(program string) string {
	return "install " + program + " outside that folder too, and start your agents with it on the PATH"
}

package searchpath

import (
	"cmp"
	"context"
	"os"
	"os/exec"
)

// startFolderVariable names the folder of the session from which a background process has its PATH. The process
// may outlive that session, and must go on guarding its folder.
const startFolderVariable = "TUNDISH_START_FOLDER"

// Lookup is how a process finds the programs that it starts. The zero value uses the whole PATH. Any other has both
// functions, which are called only when a program is looked up or started, so an idle hook does not pay for them.
type Lookup struct {
	// StartFolder returns the folder in which the session of this process was started.
	StartFolder func() string
	// NewFilter returns a filter that guards the given start folders, among others.
	NewFilter func(startFolders ...string) *Filter
}

func (l Lookup) isFiltered() bool { return l.NewFilter != nil }

func (l Lookup) filter() *Filter { return l.NewFilter(l.StartFolders()...) }

// StartFolders returns the start folders that the filter guards: this process's own, and the one that it has
// inherited.
func (l Lookup) StartFolders() (folders []string) {
	if l.isFiltered() {
		folders = append(folders, l.StartFolder())
	}
	if inherited := os.Getenv(startFolderVariable); inherited != "" {
		folders = append(folders, inherited)
	}
	return folders
}

// Find is [Filter.Find], or [exec.LookPath] if there is no filter.
func (l Lookup) Find(program string) (string, error) {
	if !l.isFiltered() {
		return exec.LookPath(program)
	}
	return l.filter().Find(program)
}

// FindWithoutStartFolders is [Lookup.Find] for a process that belongs to no session.
func (l Lookup) FindWithoutStartFolders(program string) (string, error) {
	if !l.isFiltered() {
		return exec.LookPath(program)
	}
	return l.NewFilter().Find(program)
}

// Command is [exec.CommandContext] with the filter, if there is one. The filter applies to a bare name, and to the
// PATH of the program. A path is the user's own choice, and runs as it is.
//
// To add variables, extend [exec.Cmd.Environ].
func (l Lookup) Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	if !l.isFiltered() {
		return cmd
	}

	filter := l.filter()
	cmd.Env = filter.Environ(os.Environ())
	if isBareName(program) {
		cmd.Path, cmd.Err = filter.Find(program)
	}
	return cmd
}

// BackgroundEnviron returns the environment for a background process of tundish, which filters its PATH itself.
func (l Lookup) BackgroundEnviron(environment []string) []string {
	if !l.isFiltered() {
		return environment
	}
	return append(environment, startFolderVariable+"="+cmp.Or(os.Getenv(startFolderVariable), l.StartFolder()))
}

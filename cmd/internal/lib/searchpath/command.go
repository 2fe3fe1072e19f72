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

// Choice is the filter that a process has chosen for all its lookups. Its functions are called only when a program
// is looked up or started, so an idle hook does not pay for them.
type Choice struct {
	// StartFolder returns the folder in which the session of this process was started.
	StartFolder func() string
	// NewFilter returns a filter that guards the given start folders, among others.
	NewFilter func(startFolders ...string) *Filter
}

type choiceKey struct{}

// WithChoice returns a context in which [Find] and [Command] use a filter.
func WithChoice(ctx context.Context, choice Choice) context.Context {
	return context.WithValue(ctx, choiceKey{}, choice)
}

// StartFolders returns the start folders that a context's filter guards: this process's own, and the one that it
// has inherited.
func StartFolders(ctx context.Context) (folders []string) {
	if choice, isChosen := ctx.Value(choiceKey{}).(Choice); isChosen {
		folders = append(folders, choice.StartFolder())
	}
	if inherited := os.Getenv(startFolderVariable); inherited != "" {
		folders = append(folders, inherited)
	}
	return folders
}

// filterIn returns the filter of a context, or nil.
func filterIn(ctx context.Context) *Filter {
	choice, isChosen := ctx.Value(choiceKey{}).(Choice)
	if !isChosen {
		return nil
	}
	return choice.NewFilter(StartFolders(ctx)...)
}

// Find is [Filter.Find] with the filter of a context. Without one, it is [exec.LookPath].
func Find(ctx context.Context, program string) (string, error) {
	filter := filterIn(ctx)
	if filter == nil {
		return exec.LookPath(program)
	}
	return filter.Find(program)
}

// FindWithoutStartFolders is [Find] for a process that belongs to no session.
func FindWithoutStartFolders(ctx context.Context, program string) (string, error) {
	choice, isChosen := ctx.Value(choiceKey{}).(Choice)
	if !isChosen {
		return exec.LookPath(program)
	}
	return choice.NewFilter().Find(program)
}

// Command is [exec.CommandContext] with the filter of the context, if that has one. The filter applies to a bare
// name, and to the PATH of the program. A path is the user's own choice, and runs as it is.
//
// To add variables, extend [exec.Cmd.Environ].
func Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	filter := filterIn(ctx)
	if filter == nil {
		return cmd
	}

	cmd.Env = filter.Environ(os.Environ())
	if isBareName(program) {
		cmd.Path, cmd.Err = filter.Find(program)
	}
	return cmd
}

// BackgroundEnviron returns the environment for a background process of tundish, which filters its PATH itself.
func BackgroundEnviron(ctx context.Context, environment []string) []string {
	choice, isChosen := ctx.Value(choiceKey{}).(Choice)
	if !isChosen {
		return environment
	}
	return append(environment, startFolderVariable+"="+cmp.Or(os.Getenv(startFolderVariable), choice.StartFolder()))
}

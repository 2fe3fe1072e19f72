package git

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// run runs git in a folder and returns its output. No other function of tundish starts git.
//
// A sandbox may have written the repository, whose configuration can name programs for git to
// start. So callers must use only commands that read nothing but references, their logs and the
// configuration. A sandbox that protects .git still lets a command turn a plain folder into a bare
// repository, so git is told to ignore those.
func run(ctx context.Context, lookup searchpath.Lookup, folder string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	cmd := lookup.Command(ctx, "git", append([]string{"--no-pager", "-c", "safe.bareRepository=explicit", "-C", folder}, args...)...)
	cmd.Env = append(cmd.Environ(),
		"GIT_NO_LAZY_FETCH=1", // a partial clone fetches the objects that it lacks
		"GIT_ALLOW_PROTOCOL=", // older versions of git ignore the variable above, so allow no transport
	)
	out, err := child.Output(cmd, 200*time.Millisecond) // if git is a wrapper, its child may keep the pipes open
	if failed, ok := errors.AsType[*exec.ExitError](err); ok && len(failed.Stderr) > 0 {
		first, _, _ := strings.Cut(string(failed.Stderr), "\n")
		err = fmt.Errorf("%s (%w)", strings.TrimPrefix(first, "fatal: "), err)
	}
	return strings.TrimSpace(string(out)), err
}

// exited reports whether an error of run says that git ended with an exit code.
func exited(err error, code int) bool {
	failed, ok := errors.AsType[*exec.ExitError](err)
	return ok && failed.ExitCode() == code
}

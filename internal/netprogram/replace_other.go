//go:build !unix

package netprogram

import (
	"errors"
	"os"
	"os/exec"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// replace runs another program with this one's files, and returns its exit code.
// The program ends with this one.
func replace(path string, args, env []string) (code int, err error) {
	cmd := exec.Command(path, args...)
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = env, os.Stdin, os.Stdout, os.Stderr
	err = win.RunTied(cmd)
	if ended, ok := errors.AsType[*exec.ExitError](err); ok {
		return ended.ExitCode(), nil
	}
	if err != nil {
		return 0, &domain.Error{Code: domain.IO, Text: path + " cannot be run", Err: err}
	}
	return 0, nil
}

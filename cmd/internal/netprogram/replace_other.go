//go:build !unix

package netprogram

import (
	"errors"
	"os"
	"os/exec"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// replace stands in for exec: it runs a program with this process's streams, and returns its exit
// code. The program is killed if this process ends.
func replace(path string, args, env []string) (code int, err error) {
	cmd := exec.Command(path, args...)
	cmd.Env = env
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = win.RunTied(cmd)
	if ended, ok := errors.AsType[*exec.ExitError](err); ok {
		return ended.ExitCode(), nil
	}
	if err != nil {
		return 0, &domain.Error{Code: domain.IO, Text: path + " cannot be run", Err: err}
	}
	return 0, nil
}

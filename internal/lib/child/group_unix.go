//go:build unix

package child

import (
	"errors"
	"os"
	"syscall"
)

// terminate sends SIGTERM to the process and its group.
func terminate(p *os.Process) error {
	err := syscall.Kill(-p.Pid, syscall.SIGTERM)
	if errors.Is(err, syscall.ESRCH) {
		return os.ErrProcessDone
	}
	return err
}

// kill kills the process and its group, if they still exist.
func kill(p *os.Process) { _ = syscall.Kill(-p.Pid, syscall.SIGKILL) }

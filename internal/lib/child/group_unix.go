//go:build unix

package child

import (
	"errors"
	"os"
	"syscall"
)

// terminate sends SIGTERM to the process and its groups.
func terminate(p *os.Process) error {
	err := signalGroups(p.Pid, syscall.SIGTERM)
	if errors.Is(err, syscall.ESRCH) {
		return os.ErrProcessDone
	}
	return err
}

// kill kills the process and its groups, if they still exist.
func kill(p *os.Process) { _ = signalGroups(p.Pid, syscall.SIGKILL) }

// signalGroups sends a signal to the group of a leader, and to the other groups of its session if it leads one.
// It returns an error if no process has got the signal.
func signalGroups(leader int, s syscall.Signal) error {
	err := syscall.Kill(-leader, s)
	for _, group := range otherGroups(leader) {
		if syscall.Kill(-group, s) == nil {
			err = nil
		}
	}
	return err
}

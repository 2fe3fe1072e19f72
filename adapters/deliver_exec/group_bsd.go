//go:build unix && !linux

package deliverexec

import (
	"errors"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// processAttributes makes the program the leader of a process group. On these systems, it does not
// die with the worker.
func processAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// processIdentity returns the process id and the current time in Unix milliseconds. The time is
// only informational: the standard library cannot read a process's start time, so groupAlive has
// nothing to compare it with.
func processIdentity(pid int) string {
	return strconv.Itoa(pid) + "-" + strconv.FormatInt(time.Now().UnixMilli(), 10)
}

// groupAlive reports whether the process group of id, a result of processIdentity, has members. If
// the group id has been reused, the new group counts too, which can only delay a verification.
func groupAlive(id string) bool {
	first, _, _ := strings.Cut(id, "-")
	pid, err := strconv.Atoi(first)
	if err != nil || pid <= 0 {
		return false
	}
	err = syscall.Kill(-pid, 0)
	return err == nil || errors.Is(err, syscall.EPERM)
}

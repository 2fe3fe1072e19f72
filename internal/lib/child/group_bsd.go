//go:build unix && !linux

package child

import (
	"errors"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// processAttributes makes the program the leader of a process group. On these systems, it does not
// die with this process.
func processAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// Identity returns the process id and the current time in Unix milliseconds. The time is
// only informational: the standard library cannot read a process's start time, so IsGroupAlive has
// nothing to compare it with.
func Identity(pid int) string {
	return strconv.Itoa(pid) + "-" + strconv.FormatInt(time.Now().UnixMilli(), 10)
}

// IsGroupAlive reports whether the process group of id, a result of Identity, has members. If
// the group id has been reused, the new group counts too, which can only delay a verification.
func IsGroupAlive(id string) bool {
	first, _, _ := strings.Cut(id, "-")
	return groupHasMembers(first)
}

// groupHasMembers reports whether a process is in the group.
func groupHasMembers(group string) bool {
	pid, err := strconv.Atoi(group)
	if err != nil || pid <= 0 {
		return false
	}
	err = syscall.Kill(-pid, 0)
	return err == nil || errors.Is(err, syscall.EPERM)
}

// otherGroups returns nil, because the standard library cannot list the processes of a session here.
func otherGroups(int) []int { return nil }

//go:build !unix

package child

import (
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// processAttributes returns nil, because there are no process groups here.
func processAttributes() *syscall.SysProcAttr { return nil }

// terminate kills the process, because there is no gentler way here.
func terminate(p *os.Process) error { return p.Kill() }

// kill kills the process, if it still exists.
func kill(p *os.Process) { _ = p.Kill() }

// Identity returns the process id and the current time in Unix milliseconds. The time is
// only informational: the standard library cannot read a process's start time, so IsGroupAlive has
// nothing to compare it with.
func Identity(pid int) string {
	return strconv.Itoa(pid) + "-" + strconv.FormatInt(time.Now().UnixMilli(), 10)
}

// IsGroupAlive reports whether the process of id, a result of Identity, exists. If its process
// id has been reused, the new process counts too, which can only delay a verification.
func IsGroupAlive(id string) bool {
	first, _, _ := strings.Cut(id, "-")
	pid, err := strconv.Atoi(first)
	if err != nil || pid <= 0 {
		return false
	}
	p, err := os.FindProcess(pid)
	if err != nil {
		return false
	}
	_ = p.Release()
	return true
}

// groupHasMembers returns false, because there are no process groups here.
func groupHasMembers(string) bool { return false }

// otherGroups returns nil for the same reason.
func otherGroups(int) []int { return nil }

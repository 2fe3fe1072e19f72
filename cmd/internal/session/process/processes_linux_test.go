package process

import (
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
)

// The sessions of other users are none of ours, even if their folders cannot be read.
// Rules: WAKE-7.1
func TestProcessesOfOtherUsersAreIgnored(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can start a process of another user")
	}
	other := exec.CommandContext(t.Context(), "sleep", "60")
	other.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = other.Wait() }()
	defer func() { _ = other.Process.Kill() }()
	if slices.ContainsFunc(All(), func(p Process) bool { return p.ID == other.Process.Pid }) {
		t.Error("it is listed")
	}
}

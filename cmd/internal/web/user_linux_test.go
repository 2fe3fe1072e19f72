package web

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// Another user of the machine who has read a code gets nothing for it.
// Rules: SEC-3.4
func TestCodeIsUselessToAnotherUser(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can start a process of another user")
	}
	r := newRig(t)
	for user, want := range map[uint32]string{65534: "403", 0: "303"} {
		cmd := exec.CommandContext(t.Context(), "curl", "-s", "-o", os.DevNull, "-w", "%{http_code}", r.url+r.page.guard.newSignInPath())
		cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: user, Gid: user}}
		if got, err := cmd.Output(); err != nil || string(got) != want {
			t.Errorf("user %d gets %s (%v), want %s", user, got, err, want)
		}
	}
}

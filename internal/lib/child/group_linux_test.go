package child

import (
	"bufio"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"testing"
)

// OUT-15: the state of a process whose name imitates it is read right.
// Rules: OUT-15.5
func TestProcessNameCannotImitateItsState(t *testing.T) {
	path := t.TempDir() + "/) Z 1 2 3"
	if err := os.Symlink("/bin/cat", path); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(path)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer in.Close()
	if _, err := in.Write([]byte("up\n")); err != nil {
		t.Fatal(err)
	}
	if _, err := bufio.NewReader(out).ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	s, err := readStat(strconv.Itoa(cmd.Process.Pid))
	if err != nil || s.zombie || s.group != strconv.Itoa(cmd.Process.Pid) || s.start == "" {
		t.Errorf("%+v, %v", s, err)
	}
}

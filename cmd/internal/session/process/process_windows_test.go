package process

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/windows"

	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// TestRole is the other process of a test. It prints its id when it is ready.
func TestRole(t *testing.T) {
	switch role, path, _ := strings.Cut(os.Getenv("ROLE"), " "); role {
	case "":
		return
	case "graceful":
		until, stop := UntilEnd(t.Context())
		defer stop()
		fmt.Println(os.Getpid())
		<-until.Done()
		return
	case "tied":
		cmd := inRole("idle")
		cmd.Stdout = os.Stdout
		t.Fatal(win.RunTied(cmd))
	case "lock":
		file, _ := os.OpenFile(path, os.O_RDWR, 0)
		defer file.Close()
		filelock.Share(file)
		if ok, err := filelock.Lock(file); !ok {
			t.Fatal(err)
		}
	}
	fmt.Println(os.Getpid())
	time.Sleep(time.Minute) // until it is killed
}

func inRole(role string) *exec.Cmd {
	self, _ := os.Executable()
	cmd := exec.Command(self, "-test.run=^TestRole$")
	cmd.Env = append(os.Environ(), "ROLE="+role)
	return cmd
}

// start returns a process, and the id that it has printed.
func start(t *testing.T, role string) (*exec.Cmd, int) {
	t.Helper()
	cmd := inRole(role)
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	line, _ := bufio.NewReader(out).ReadString('\n')
	id, err := strconv.Atoi(strings.TrimSpace(line))
	if err != nil {
		t.Fatal(err)
	}
	return cmd, id
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); !holds(); time.Sleep(10 * time.Millisecond) { // no event tells it
		if time.Now().After(end) {
			t.Fatal("it is not so that " + what)
		}
	}
}

func TestAProcessIsSeenUntilItEnds(t *testing.T) {
	cmd, id := start(t, "idle")
	p, ok := Of(id)
	if !ok || !Runs(id) || p.Parent != os.Getpid() || !p.runs(filepath.Base(cmd.Path)) || time.Since(p.Started).Abs() > time.Minute {
		t.Errorf("%+v, %v", p, ok)
	}
	if StartTime(id) == "" || StartTime(id) == StartTime(os.Getpid()) {
		t.Errorf("it was born at %q", StartTime(id))
	}
	End(id)
	eventually(t, "it has ended, though its handle is open", func() bool { return !Runs(id) })
}

// Rules: WIN-3.2
func TestAProcessThatCannotBeOpenedHasABirth(t *testing.T) {
	_, id := start(t, "idle")
	birth := StartTime(id)
	process, err := windows.OpenProcess(windows.WRITE_DAC|windows.READ_CONTROL, false, uint32(id))
	if err != nil {
		t.Fatal(err)
	}
	defer windows.CloseHandle(process)
	nobody, err := windows.SecurityDescriptorFromString("D:(D;;GA;;;WD)") // denies everything to everybody, as a service does
	if err != nil {
		t.Fatal(err)
	}
	if err := windows.SetKernelObjectSecurity(process, windows.DACL_SECURITY_INFORMATION, nobody); err != nil {
		t.Fatal(err)
	}
	if opened, err := open(id); err == nil { // an administrator opens any process
		_ = windows.CloseHandle(opened)
		t.Log("the process can still be opened")
	}

	if listed := strconv.FormatInt(listedStart(id), 10); !Runs(id) || StartTime(id) != birth || listed != birth {
		t.Errorf("it was born at %s, but StartTime says %q and the list %s", birth, StartTime(id), listed)
	}
}

// Rules: WIN-3.1
func TestEndLetsAWaiterFinish(t *testing.T) {
	cmd, id := start(t, "graceful")
	End(id)
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

// Rules: WIN-3.1
func TestATiedProgramEndsWithItsKilledParent(t *testing.T) {
	parent, id := start(t, "tied")
	parent.Process.Kill()
	eventually(t, "it has ended", func() bool { return !Runs(id) })
}

func TestAGroupIsKilledOnlyOnRequest(t *testing.T) {
	_, id := start(t, "idle")
	if win.Group(id)(false); !Runs(id) {
		t.Error("it was killed")
	}
	_, id = start(t, "idle")
	win.Group(id)(true)
	eventually(t, "it has ended", func() bool { return !Runs(id) })
}

func TestALockNamesItsHolderAndLeavesTheTextReadable(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	os.WriteFile(path, []byte("text"), 0o600)
	cmd, id := start(t, "lock "+path)
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, _ := os.ReadFile(path)
	if ok, err := filelock.Lock(file); ok || err != nil || filelock.Holder(file) != id || !filelock.LockedByOthers(file) || string(text) != "text" {
		t.Errorf("locked: %v, %v; held by %d, want %d; text %q", ok, err, filelock.Holder(file), id, text)
	}
	cmd.Process.Kill()
	eventually(t, "the locks are free", func() bool { return filelock.Holder(file) == 0 && !filelock.LockedByOthers(file) })
}

package porttest

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Named is a Place that other processes can open by name. The adapter's TestMain must call [Main].
type Named interface {
	Place
	Name() string
}

// A process of a test has the name of its place and its task in these variables.
const (
	placeVariable = "TUNDISH_PORTTEST_PLACE"
	taskVariable  = "TUNDISH_PORTTEST_TASK"
)

// Main runs the tests. If this process was started by a test, Main performs the task requested by that test instead.
func Main(run func() int, open func(name string) (storage.Store, error)) int {
	name := os.Getenv(placeVariable)
	if name == "" {
		return run()
	}
	task := holdForever
	if os.Getenv(taskVariable) == "publish" {
		task = publishForever
	}
	store, err := open(name)
	if err == nil {
		err = task(store)
	}
	fmt.Println(err)
	return 1
}

// holdForever inserts an item, reports it, and never commits.
func holdForever(store storage.Store) error {
	return store.Update(context.Background(), func(w storage.Writer) error {
		if _, err := w.Insert(inbox.Item{Queue: "q", Payload: []byte("1")}); err != nil {
			return err
		}
		if _, err := w.Subscriptions(); err != nil { // so that the item is in the database
			return err
		}
		fmt.Println("held")
		select {}
	})
}

// publishForever prints the id of each item that is stored.
func publishForever(store storage.Store) error {
	for {
		var id int64
		err := store.Update(context.Background(), func(w storage.Writer) (err error) {
			id, err = w.Insert(inbox.Item{Queue: "q", Payload: []byte("1")})
			return err
		})
		if err != nil {
			return err
		}
		fmt.Println(id)
	}
}

// start starts this test binary as a process with a task. It ends with the test.
func start(t testing.TB, place Named, task string) (*exec.Cmd, *bufio.Reader, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}

	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), placeVariable+"="+place.Name(), taskVariable+"="+task)
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, nil, err
	}

	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd, bufio.NewReader(out), nil
}

// Hold starts a process that takes a place's write lock, inserts an item and never commits. The process exits when the
// test ends.
func Hold(t testing.TB, place Named) *os.Process {
	t.Helper()
	process, held := BeginHold(t, place)
	held()
	return process
}

// BeginHold is like [Hold], but can be used while another process holds the lock. The returned held function waits
// until the new process has acquired it.
func BeginHold(t testing.TB, place Named) (process *os.Process, held func()) {
	t.Helper()
	cmd, out, err := start(t, place, "hold")
	if err != nil {
		t.Fatal(err)
	}
	return cmd.Process, func() {
		t.Helper()
		if line, _, err := out.ReadLine(); string(line) != "held" {
			t.Fatalf("the process that holds the lock said %q: %v", line, err)
		}
	}
}

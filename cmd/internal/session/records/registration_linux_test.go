package records

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// Rules: WAKE-4.1
func TestAWaiterKeepsItsLockWhenItListsTheWaiters(t *testing.T) {
	store, s := Open(t.TempDir(), "t.db"), &session.Session{Name: "app", Key: "claude-code-1", Process: 1}
	own, _, err := store.Register(NewWaiterInfo(s), false)
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	if all, _ := store.Waiters(); len(all) != 1 || !all[0].Waits || !store.WaiterOf(s).Waits {
		t.Errorf("it does not find itself waiting: %+v", all)
	}

	file, err := os.Open(own.file.Name())
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK} // this kind of query sees the locks of its own process too
	if err := unix.FcntlFlock(file.Fd(), unix.F_OFD_GETLK, &lock); err != nil || lock.Type == unix.F_UNLCK {
		t.Errorf("its file is no longer locked: %v", err)
	}
}

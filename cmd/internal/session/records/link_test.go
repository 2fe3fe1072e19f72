//go:build unix

package records

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// Both hooks of a session's start can link it, while its waiter already looks it up. A waiter that
// finds no session takes its conversation for an abandoned one, and ends.
func TestASessionCanBeFoundWhileItIsLinkedAgain(t *testing.T) {
	store := usedStore(t)
	s := &session.Session{Key: "codex-1", Host: "codex", Conversation: "one"}
	if err := store.Save(s); err != nil {
		t.Fatal(err)
	}
	store.Link(s)

	var isDone atomic.Bool
	var linker sync.WaitGroup
	linker.Go(func() {
		defer isDone.Store(true)
		for range 1000 {
			store.Link(s)
		}
	})
	defer linker.Wait()
	for !isDone.Load() {
		if store.ByConversation("codex", "one") == nil {
			t.Fatal("the session was not found")
		}
	}
}

// Package notifier runs the user's notification command. One process does that for all sessions:
// the one that holds a lock. The lock and its memory are beside the records of sessions, so a
// sandbox can neither take its place nor reset its rate limit (NOTIFY-3).
package notifier

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/notify"
	"github.com/tundish-go/tundish/internal/session/records"
	"github.com/tundish-go/tundish/internal/session/singleton"
)

const (
	lockFile   = "notifier"
	memoryFile = "notifier.json"
	errorFile  = "notifier.log"

	commandTime = 10 * time.Second
)

// Notifier is the place of the one that notifies. It belongs to one goroutine.
type Notifier struct {
	store    *records.Store
	lock     *singleton.Lock
	memory   notify.Memory
	commands sync.WaitGroup
}

func place(store *records.Store, release string) singleton.Singleton {
	return singleton.Singleton{Store: store, Name: lockFile, Release: release}
}

// Runs reports whether a process has that place. That process must not call it.
func Runs(store *records.Store) bool { return place(store, "").Holder() != 0 }

// NeedsStart reports whether the place is free, or an older program than this one has it.
func NeedsStart(store *records.Store, release string) bool { return place(store, release).NeedsStart() }

// LastError returns why the last command failed, or "".
func LastError(store *records.Store) string {
	text, _ := os.ReadFile(store.Path(errorFile)) // without the file it did not
	return string(text)
}

// Take takes the place until Close. It returns nil if a program that is not older has it.
func Take(ctx context.Context, store *records.Store, release string) (*Notifier, error) {
	lock, err := place(store, release).Take(ctx, "")
	if lock == nil {
		return nil, err
	}
	n := &Notifier{store: store, lock: lock}
	text, _ := os.ReadFile(store.Path(memoryFile))
	_ = json.Unmarshal(text, &n.memory) // without it, all that waits is new
	return n, nil
}

// Holds reports whether the place is still this one's. A newer program may have taken it.
func (n *Notifier) Holds() bool { return n.lock.Holds() }

// Close gives up the place, and waits for the commands.
func (n *Notifier) Close() {
	n.lock.Close()
	n.commands.Wait()
}

// Tell starts the command for each new entry. It stores them first, so none is told twice.
func (n *Notifier) Tell(ctx context.Context, command []string, folder string, entries []notify.Entry, now int64) error {
	next, texts := n.memory.Next(entries, now)
	if next.Equal(n.memory) {
		return nil
	}
	if err := n.store.Put(ctx, memoryFile, domain.JSON(next)); err != nil {
		return err
	}
	n.memory = next
	for _, text := range texts {
		n.commands.Go(func() {
			why := ""
			if err := Run(ctx, command, folder, text); err != nil {
				why = err.Error()
			}
			_ = n.store.Put(ctx, errorFile, why) // only doctor reads it
		})
	}
	return nil
}

// Run runs a command once, without a shell. The text is on standard input and in TUNDISH_TEXT, and
// never among the arguments (NOTIFY-4).
func Run(ctx context.Context, command []string, folder, text string) error {
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	var said strings.Builder
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Env = folder, append(os.Environ(), "TUNDISH_TEXT="+text)
	cmd.Stdin, cmd.Stderr, cmd.WaitDelay = strings.NewReader(text+"\n"), &said, time.Second
	switch err := cmd.Run(); {
	case cmd.ProcessState != nil && cmd.ProcessState.Success(): // also if it has left a child behind
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("%s was stopped after %v", command[0], commandTime)
	default:
		return fmt.Errorf("%s failed: %s", command[0], strings.TrimSuffix(err.Error()+": "+domain.Truncate(strings.TrimSpace(said.String()), 200), ": "))
	}
}

// Package notifier runs the user's notification command. One process, which holds a lock, does so
// for all sessions. The lock and the memory of sent notifications are stored with the session
// records, so a sandbox can neither replace the notifier nor reset its rate limit (NOTIFY-3). Start
// with [Take] and [Notifier.Notify].
package notifier

import (
	"context"
	"encoding/json"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/history"
	"github.com/tundish-go/tundish/internal/domain/notify"
	"github.com/tundish-go/tundish/internal/session/records"
	"github.com/tundish-go/tundish/internal/session/singleton"
)

const (
	lockFile   = "notifier"
	memoryFile = "notifier.json"
	errorFile  = "notifier.log"
)

// Notifier holds the notifier's lock and runs its commands. Its methods belong to one goroutine.
type Notifier struct {
	store    *records.Store
	lock     *singleton.Lock
	retired  bool
	commands sync.WaitGroup
	running  atomic.Int32 // the number of commands that have not ended
}

func singletonFor(store *records.Store, release string) singleton.Singleton {
	return singleton.Singleton{Store: store, Name: lockFile, Release: release}
}

// Runs reports whether a notifier is running. The notifier itself must not call it.
func Runs(store *records.Store) bool { return singletonFor(store, "").Holder() != 0 }

// NeedsStart reports whether a notifier should be started: none runs, or the running one has asked
// to be replaced or is an older build of tundish.
func NeedsStart(store *records.Store, release string) bool {
	return singletonFor(store, release).NeedsStart()
}

// Retired reports whether the last notifier has asked to be replaced by one with the environment of
// an open session.
func Retired(store *records.Store) bool { return singletonFor(store, "").Retired() }

// LastError returns why the last command failed, or "".
func LastError(store *records.Store) string {
	text, _ := os.ReadFile(store.Path(errorFile)) // without the file, no command has failed
	return string(text)
}

// Take makes this process the notifier until Close. It returns nil if another notifier runs, unless
// that one has asked to be replaced or is an older build of tundish.
func Take(ctx context.Context, store *records.Store, release string) (*Notifier, error) {
	lock, err := singletonFor(store, release).Take(ctx, "")
	if lock == nil {
		return nil, err
	}
	return &Notifier{store: store, lock: lock}, nil
}

// HoldsLock reports whether this process is still the notifier. A newer program may have replaced
// it.
func (n *Notifier) HoldsLock() bool { return n.lock.IsHeld() }

// Close releases the lock, and waits for the running commands.
func (n *Notifier) Close() {
	n.lock.Close()
	n.commands.Wait()
}

// Retire asks the open sessions to replace this process. Commands inherit its environment, such as
// the address of the desktop, which may have become invalid when the session that started it ended
// (NOTIFY-3).
func (n *Notifier) Retire(ctx context.Context) {
	n.retired = n.retired || n.lock.Retire(ctx) == nil // on failure, the next call tries again
}

// Running returns how many commands have not ended yet.
func (n *Notifier) Running() int { return int(n.running.Load()) }

// Unfinished reports whether a command runs, or will soon be tried again.
func (n *Notifier) Unfinished() bool {
	return n.Running() > 0 || parseMemory(n.store.Get(memoryFile)).RetriesSoon()
}

// Notify starts the command in the background for each notification that is due. It records the
// notifications first, so that none is sent twice.
func (n *Notifier) Notify(ctx context.Context, command []string, folder string, entries []notify.Entry, now func() time.Time) error {
	memory := parseMemory(n.store.Get(memoryFile))
	if next, _ := memory.Next(entries, now().Unix()); next.Equal(memory) {
		return nil
	}
	var due []notify.Notification
	err := n.updateMemory(ctx, func(memory notify.Memory) notify.Memory {
		memory, due = memory.Next(entries, now().Unix())
		return memory
	})
	if err != nil {
		return err
	}
	for _, notification := range due {
		n.running.Add(1)
		n.commands.Go(func() {
			defer n.running.Add(-1)
			failure := Run(ctx, command, folder, notification.Text)
			n.recordOutcome(ctx, notification, failure, now())
		})
	}
	return nil
}

func (n *Notifier) recordOutcome(ctx context.Context, notification notify.Notification, failure error, now time.Time) {
	if failure == nil {
		_ = n.store.Put(ctx, errorFile, "") // only doctor reads it
		for _, entry := range notification.Entries {
			n.store.RecordEvent(history.Event{Kind: history.Notified, Agent: entry.Agent, Reason: entry.Topic})
		}
		return
	}
	_ = n.store.Put(ctx, errorFile, failure.Error())
	_ = n.updateMemory(ctx, func(memory notify.Memory) notify.Memory { return memory.AfterFailure(notification, now.Unix()) }) // on failure, there is no retry
	// The command's output stays out of the history, because it may repeat the mail.
	n.store.RecordEvent(history.Event{Kind: history.Failed, Reason: "notification", Detail: "the command has failed; tundish doctor says why"})
}

// updateMemory changes the stored memory under the store's lock, because a replaced notifier may
// still be adding its failures.
func (n *Notifier) updateMemory(ctx context.Context, change func(notify.Memory) notify.Memory) error {
	return n.store.Edit(ctx, memoryFile, func(text string) string { return domain.JSON(change(parseMemory(text))) })
}

func parseMemory(text string) (memory notify.Memory) {
	_ = json.Unmarshal([]byte(text), &memory) // without the file, all entries are new
	return memory
}

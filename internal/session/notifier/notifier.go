// Package notifier runs the user's notification command. One process does that for all sessions:
// the one that holds a lock. The lock and its memory are beside the records of sessions, so a
// sandbox can neither take its place nor reset its rate limit (NOTIFY-3).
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

// Notifier is the place of the one that notifies. It belongs to one goroutine.
type Notifier struct {
	store    *records.Store
	lock     *singleton.Lock
	retired  bool
	commands sync.WaitGroup
	running  atomic.Int32 // how many of them have not ended
}

func singletonFor(store *records.Store, release string) singleton.Singleton {
	return singleton.Singleton{Store: store, Name: lockFile, Release: release}
}

// Runs reports whether a process has that place. That process must not call it.
func Runs(store *records.Store) bool { return singletonFor(store, "").Holder() != 0 }

// NeedsStart reports whether the place is free, or its process has retired or is an older program.
func NeedsStart(store *records.Store, release string) bool {
	return singletonFor(store, release).NeedsStart()
}

// Retired reports whether the last process has asked for one with the variables of an open session.
func Retired(store *records.Store) bool { return singletonFor(store, "").Retired() }

// LastError returns why the last command failed, or "".
func LastError(store *records.Store) string {
	text, _ := os.ReadFile(store.Path(errorFile)) // without the file it did not
	return string(text)
}

// Take takes the place until Close. It returns nil if a program that is not older has it.
func Take(ctx context.Context, store *records.Store, release string) (*Notifier, error) {
	lock, err := singletonFor(store, release).Take(ctx, "")
	if lock == nil {
		return nil, err
	}
	return &Notifier{store: store, lock: lock}, nil
}

// HoldsLock reports whether the place is still this one's. A newer program may have taken it.
func (n *Notifier) HoldsLock() bool { return n.lock.IsHeld() }

// Close gives up the place, and waits for the commands.
func (n *Notifier) Close() {
	n.lock.Close()
	n.commands.Wait()
}

// Retire asks the open sessions to replace this process. Its commands get its variables, such as the
// address of the desktop, and those may have ended with the session that started it (NOTIFY-3).
func (n *Notifier) Retire(ctx context.Context) {
	n.retired = n.retired || n.lock.Retire(ctx) == nil // or else the next call tries again
}

// Running returns how many commands have not ended yet.
func (n *Notifier) Running() int { return int(n.running.Load()) }

// Unfinished reports whether a command runs, or will soon be tried again.
func (n *Notifier) Unfinished() bool {
	return n.Running() > 0 || parseMemory(n.store.Get(memoryFile)).RetriesSoon()
}

// Notify starts the command for each entry that is due. It stores them first, so none is told twice.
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
	_ = n.updateMemory(ctx, func(memory notify.Memory) notify.Memory { return memory.AfterFailure(notification, now.Unix()) }) // or else there is no retry
	// The command's own words stay out of the history, since they may repeat the mail.
	n.store.RecordEvent(history.Event{Kind: history.Failed, Reason: "notification", Detail: "the command has failed; tundish doctor says why"})
}

// updateMemory changes the stored memory. The process that this one has replaced may still add failures.
func (n *Notifier) updateMemory(ctx context.Context, change func(notify.Memory) notify.Memory) error {
	return n.store.Edit(ctx, memoryFile, func(text string) string { return domain.JSON(change(parseMemory(text))) })
}

func parseMemory(text string) (memory notify.Memory) {
	_ = json.Unmarshal([]byte(text), &memory) // without it, all that waits is new
	return memory
}

// Package notifier runs the user's notification command. One process, which holds a lock, does so
// for all sessions. The lock and the memory of sent notifications are stored with the session
// records, so a sandbox can neither replace the notifier nor reset its rate limit (NOTIFY-3). Start
// with [Supervisor.Take] and [Notifier.Notify].
package notifier

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/cmd/internal/session/singleton"
	"github.com/tundish-go/tundish/domain"
)

// Notifier holds the notifier's lock and runs its commands. Its methods belong to one goroutine.
type Notifier struct {
	store    *records.Store
	lookup   searchpath.Lookup
	lock     *singleton.Lock
	pulse    rules.Pulse
	outage   notify.Outage
	commands sync.WaitGroup
	running  atomic.Int32 // the number of commands that have not ended

	// heldBackUntil keeps the process running for entries that wait for the rate limit. Each reading renews it, so it
	// only runs out if the agenda can no longer be read.
	heldBackUntil time.Time
}

// Supervisor observes the notifier of one store. The notifier itself must not use it.
type Supervisor struct {
	process singleton.Singleton
	lookup  searchpath.Lookup
}

// For returns the Supervisor for a store. release is the version of this program, and lookup finds the
// notifier's commands.
func For(store *records.Store, release string, lookup searchpath.Lookup) Supervisor {
	return Supervisor{singleton.Singleton{Store: store, Files: store.NotifierFiles(), Release: release}, lookup}
}

// Runs reports whether a notifier is running.
func (s Supervisor) Runs() bool { return s.process.Holder() != 0 }

// Health returns the health of the notifier.
func (s Supervisor) Health() rules.Health { return s.process.Health(true) }

// LastError returns why the last command failed, or "".
func (s Supervisor) LastError() string { return s.process.Store.NotifierError() }

// Take makes this process the notifier until Close. It returns nil if another notifier runs, unless
// that one is stuck, has asked to be replaced or is an older build of tundish.
func (s Supervisor) Take(ctx context.Context) (*Notifier, error) {
	lock, err := s.process.Take(ctx, "")
	if lock == nil {
		return nil, err
	}
	return &Notifier{store: s.process.Store, lookup: s.lookup, lock: lock}, nil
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
func (n *Notifier) Retire(ctx context.Context) { n.lock.Retire(ctx, true) }

// NoteResult must be called after each reading of the agenda. err is its error of HEAL-1.2, or nil, and
// isOutage says that the database server was away instead. It reports whether the readings have failed
// for so long that the user must be told (HEAL-3.4).
func (n *Notifier) NoteResult(err error, isOutage bool) (hasLasted bool) {
	n.pulse.NoteResult(time.Now(), err)
	return n.outage.Note(time.Now(), isOutage) || n.pulse.IsFailing()
}

// Beat records the notifier's progress, if that is due.
func (n *Notifier) Beat() {
	if beat, isDue := n.pulse.Beat(time.Now()); isDue {
		n.lock.SaveProgress(beat, nil)
	}
}

// End records that the notifier is about to end on purpose.
func (n *Notifier) End() {
	if n.HoldsLock() {
		_ = n.store.NotifierFiles().Log.End(n.store.NotifierError()) // on failure, the next start may wait a little
	}
}

// Running returns how many commands have not ended yet.
func (n *Notifier) Running() int { return int(n.running.Load()) }

// Unfinished reports whether a command runs, waits for the rate limit, or will soon be tried again.
func (n *Notifier) Unfinished() bool {
	return n.Running() > 0 || time.Now().Before(n.heldBackUntil) || parseMemory(n.store.NotifierMemory()).RetriesSoon()
}

// Notify starts the command in the background for each notification that is due. It records the
// notifications first, so that none is sent twice.
func (n *Notifier) Notify(ctx context.Context, command []string, folder string, entries []notify.Entry, now func() time.Time) error {
	err := n.startDue(ctx, command, folder, now, func(m notify.Memory) (notify.Memory, []notify.Notification) {
		return m.Next(entries, now().Unix())
	})

	n.heldBackUntil = time.Time{}
	if err == nil && parseMemory(n.store.NotifierMemory()).HoldsBack(entries, now().Unix()) {
		n.heldBackUntil = time.Now().Add(2 * notify.Pause * time.Second)
	}
	return err
}

// NotifyInOutage is like Notify, for the one entry that says that the agenda cannot be read.
func (n *Notifier) NotifyInOutage(ctx context.Context, command []string, folder string, entry notify.Entry, now func() time.Time) error {
	return n.startDue(ctx, command, folder, now, func(m notify.Memory) (notify.Memory, []notify.Notification) {
		return m.NextInOutage(entry, now().Unix())
	})
}

// startDue stores the memory that decide returns, and starts the command for its notifications.
func (n *Notifier) startDue(
	ctx context.Context, command []string, folder string, now func() time.Time, decide func(notify.Memory) (notify.Memory, []notify.Notification),
) error {
	memory := parseMemory(n.store.NotifierMemory())
	if next, _ := decide(memory); next.Equal(memory) {
		return nil
	}

	var due []notify.Notification
	err := n.updateMemory(ctx, func(memory notify.Memory) notify.Memory {
		memory, due = decide(memory)
		return memory
	})
	if err != nil {
		return err
	}

	for _, notification := range due {
		n.running.Add(1)
		n.commands.Go(func() {
			defer n.running.Add(-1)
			failure := Run(ctx, n.lookup, command, folder, notification.Text, notification.Entries[0].Link)
			n.recordOutcome(ctx, notification, failure, now())
		})
	}
	return nil
}

func (n *Notifier) recordOutcome(ctx context.Context, notification notify.Notification, failure error, now time.Time) {
	if failure == nil {
		_ = n.store.SetNotifierError(ctx, "") // only doctor reads it
		for _, entry := range notification.Entries {
			n.store.RecordEvent(history.Event{Kind: history.Notified, Agent: entry.Agent, Reason: entry.Topic})
		}
		return
	}
	_ = n.store.SetNotifierError(ctx, failure.Error())
	_ = n.updateMemory(ctx, func(memory notify.Memory) notify.Memory { return memory.AfterFailure(notification, now.Unix()) }) // on failure, there is no retry
	// The command's output stays out of the history, because it may repeat the mail.
	n.store.RecordEvent(history.Event{Kind: history.Failed, Reason: "notification", Detail: "the command has failed; tundish doctor says why"})
}

// updateMemory changes the stored memory under the store's lock, because a replaced notifier may
// still be adding its failures.
func (n *Notifier) updateMemory(ctx context.Context, change func(notify.Memory) notify.Memory) error {
	return n.store.EditNotifierMemory(ctx, func(text string) string { return domain.JSON(change(parseMemory(text))) })
}

func parseMemory(text string) (memory notify.Memory) {
	_ = json.Unmarshal([]byte(text), &memory) // without the file, all entries are new
	return memory
}

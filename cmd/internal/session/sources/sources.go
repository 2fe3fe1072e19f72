// Package sources runs the entries of sources.yml, by the rules of package source.
//
// Start with [Tracker] in sources.go, which hooks and waiters ask what is due. [Runner] in run.go is one run.
// command.go runs its command, and events.go turns the output into events.
package sources

import (
	"context"
	"os"
	"slices"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/cmd/internal/session/screen"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// Tracker knows the sources of one user and one database, and their runs on this machine.
type Tracker struct {
	sessions *reconcile.Reconciler
	traces   *screen.Traces

	// ReadFile reads sources.yml as it is now.
	ReadFile func() source.File
	// Now reads the clocks of this machine, by which runs are due.
	Now func() rules.Instant
}

// For returns a Tracker that has no sources until its ReadFile is replaced.
func For(sessions *reconcile.Reconciler, traces *screen.Traces) Tracker {
	return Tracker{sessions: sessions, traces: traces, ReadFile: func() source.File { return source.File{} }, Now: process.Now}
}

// Schedule returns the runs of the sources that the file has now, or why the file cannot be used. It stores nothing.
func (t Tracker) Schedule() (source.Schedule, error) {
	schedule, _, err := t.load()
	return schedule, err
}

// load is Schedule. If the file has changed since the schedule was stored, it also returns the edit that updates it.
func (t Tracker) load() (_ source.Schedule, update func(source.Schedule) source.Schedule, err error) {
	file := t.ReadFile()
	if file.IsMissing() {
		return source.Schedule{}, nil, nil
	}
	stored := t.sessions.Records.SourceSchedule()
	if file.Digest != "" && file.Digest == stored.FileDigest {
		return stored, nil, nil
	}
	entries, err := file.Parse()
	if err != nil {
		return source.Schedule{}, nil, err
	}
	update = func(s source.Schedule) source.Schedule { return s.Follow(file.Digest, entries) }
	return update(stored), update, nil
}

// isRecipient reports whether a session reads the mail of a source.
func isRecipient(s *rules.Session, runs source.Runs) bool {
	return runs.To == s.Name || slices.Contains(s.SharedRoles(), runs.To)
}

// SendsTo reports whether a source has a session as its recipient.
func (t Tracker) SendsTo(s *rules.Session) bool {
	schedule, _ := t.Schedule() // a wrong file has no sources
	return slices.ContainsFunc(schedule.Runs, func(runs source.Runs) bool { return isRecipient(s, runs) })
}

// Tend returns the names of a session's sources that the caller must start now, and kills runs that are stuck
// (SRC-4). awakeFor is the longest time for which the caller knows that no process was suspended.
func (t Tracker) Tend(ctx context.Context, s *rules.Session, awakeFor time.Duration) (due []string) {
	schedule, update, _ := t.load() // status reports the error
	if update != nil && t.sessions.Records.EditSourceSchedule(ctx, update) != nil {
		return nil // a run could not be recorded either
	}
	if len(schedule.Runs) == 0 {
		return nil
	}

	now := t.Now()
	for _, runs := range schedule.Runs {
		if !runs.IsDue(now.Unix) || !isRecipient(s, runs) {
			continue
		}
		holder, err := t.holderOf(runs.Name)
		if err != nil { // as in a sandbox
			continue
		}

		age := min(awakeFor, rules.Progress{At: rules.Instant{Unix: runs.Began, Awake: runs.BeganAwake}}.SilenceAt(now))
		switch runs.ActionWhenDue(holder != 0, int64(age.Seconds())) {
		case source.Start:
			due = append(due, runs.Name)
		case source.Kill:
			process.Kill(holder)
		}
	}
	return due
}

// holderOf returns the process that runs a source, as [filelock.Holder] does. That process must not call it.
func (t Tracker) holderOf(name string) (int, error) {
	lock, err := t.sessions.Records.OpenSourceLock(name)
	if err != nil {
		return 0, err
	}
	defer lock.Close()
	return filelock.Holder(lock), nil
}

// HasOverdue reports whether a source waits for a session to start it (SRC-6.2).
func (t Tracker) HasOverdue(s *rules.Session) bool {
	schedule, _ := t.Schedule() // a wrong file has its own finding
	now := t.Now().Unix
	return slices.ContainsFunc(schedule.Runs, func(runs source.Runs) bool { return isRecipient(s, runs) && runs.IsOverdue(now) })
}

// HasSender reports whether a name is that under which one of the sources sends.
func (t Tracker) HasSender(name string) bool {
	schedule, _ := t.Schedule() // a wrong file has its own finding
	return slices.ContainsFunc(schedule.Runs, func(runs source.Runs) bool { return source.Source{Name: runs.Name}.Sender() == name })
}

// Status is a source as the user sees it.
type Status struct {
	source.Runs
	Recipient source.Recipient
	IsStalled bool
	Warnings  []string // about its entry
}

// List describes all sources, in the order of the file. Unlike Schedule, it always parses the file.
func (t Tracker) List() (all []Status, err error) {
	file := t.ReadFile()
	if file.IsMissing() {
		return nil, nil
	}
	entries, err := file.Parse()
	if err != nil {
		return nil, err
	}

	var savedAt int64
	if info, err := os.Stat(file.Path); err == nil {
		savedAt = info.ModTime().Unix()
	}

	records, living := t.sessions.Records, t.sessions.Living()
	for i, runs := range records.SourceSchedule().Follow(file.Digest, entries).Runs {
		if runs.IsRunning {
			if holder, err := t.holderOf(runs.Name); err == nil && holder == 0 {
				runs = records.SourceSchedule().Follow(file.Digest, entries).Runs[i].WithoutProcess() // it may have ended just now
			}
		}
		to := t.recipientOf(runs, living)
		all = append(all, Status{
			Runs: runs, Recipient: to, IsStalled: runs.IsStalled(to, savedAt, t.Now().Unix),
			Warnings: entries[i].Warnings,
		})
	}
	return all, nil
}

func (t Tracker) recipientOf(runs source.Runs, living []*rules.Session) source.Recipient {
	records, reads := t.sessions.Records, func(s *rules.Session) bool { return isRecipient(s, runs) }
	works := func(s *rules.Session) bool { return reads(s) && t.traces.Activity(s).InTurn }
	switch {
	case slices.ContainsFunc(living, works):
		return source.Working
	case slices.ContainsFunc(living, reads):
		return source.Open
	case records.ClosedAs(runs.To) != nil, slices.ContainsFunc(records.Sessions(), reads), slices.ContainsFunc(records.Closed(), reads):
		return source.Closed
	}
	return source.Unknown
}

package sources

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/internal/lib/capture"
	"github.com/tundish-go/tundish/internal/lib/filelock"
	"github.com/tundish-go/tundish/ports"
)

const (
	// keepMemory is how long the database keeps a memory that does not change. Time alone must forget nothing.
	keepMemory = 100 * 365 * 24 * time.Hour
	// lockPause is the time between two tries to lock a source that is running.
	lockPause = 100 * time.Millisecond
	// maxErrorBytes is how much of an error is recorded.
	maxErrorBytes = 600
)

// Runner runs one source.
type Runner struct {
	Source source.Source
	// Output runs the source's command, and returns what it has printed.
	Output func(context.Context) ([]byte, error)

	tracker     Tracker
	expressions ports.Expressions
	file        source.File
	entries     []source.Source
	lock        *os.File  // nil unless Run holds the source's lock
	stderrCopy  io.Writer // also gets the command's standard error
}

// Runner returns the Runner of the source with a name. It fails if the file is wrong, if it has no such source, or if
// the source would send only a part of its request.
func (t Tracker) Runner(name string, expressions ports.Expressions) (r *Runner, err error) {
	r = &Runner{tracker: t, expressions: expressions, file: t.ReadFile(), stderrCopy: io.Discard}
	if !r.file.IsMissing() {
		if r.entries, err = r.file.Parse(); err != nil {
			return nil, err
		}
	}
	i := slices.IndexFunc(r.entries, func(s source.Source) bool { return s.Name == name })
	if i < 0 {
		return nil, &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no source %q", domain.Shorten(name)), Remedy: "tundish sources lists them"}
	}
	if line := r.entries[i].CutLine; line != 0 {
		return nil, &domain.Error{Code: domain.Invalid, Text: source.ExplainCut(name, line), Remedy: source.CutRemedy}
	}
	r.Source, r.Output = r.entries[i], r.runCommand
	return r, nil
}

// Preview is the result of a dry run.
type Preview struct {
	Text     string         // what a run would send if everything were new
	Stderr   []string       // the first lines of the command's standard error, escaped; also set after a failure
	Shadowed []source.Event // see [source.Shadowed]
}

// Preview runs the source's command as a run at now would. It stores nothing.
func (r *Runner) Preview(ctx context.Context, now int64) (Preview, error) {
	stderr := capture.NewHead()
	r.stderrCopy = stderr
	events, err := r.list(ctx, now)
	if err != nil {
		return Preview{Stderr: stderr.Lines()}, r.newFailedError(err, "")
	}
	return Preview{Text: r.Source.Preview(events), Stderr: stderr.Lines(), Shadowed: source.Shadowed(events)}, nil
}

// DryRunAdvice says how to learn more about a source's failure than its short error says.
func DryRunAdvice(name string) string {
	return "to see the command's error messages, run tundish sources run " + name + " --dry-run"
}

// Run runs the source once, and returns the item id of its message, or 0 if there was no news. It first waits for
// the end of another run. With onlyIfDue it does nothing instead, and nothing if the source is not due. withInbox
// opens the database within the run, so that a failure to open it is recorded like any other.
func (r *Runner) Run(ctx context.Context, withInbox func(context.Context, func(*app.Internal) error) error, onlyIfDue bool) (id int64, err error) {
	s, records := r.Source, r.tracker.sessions.Records
	lock, err := records.OpenSourceLock(s.Name)
	if err != nil {
		return 0, err
	}
	defer lock.Close()
	if isLocked, err := takeLock(ctx, lock, !onlyIfDue); !isLocked {
		return 0, err
	}
	r.lock = lock
	defer func() { r.lock = nil }()
	killOrphan(lock)

	hasBegun := false
	err = records.EditSourceSchedule(ctx, func(schedule source.Schedule) source.Schedule {
		schedule = schedule.Follow(r.file.Digest, r.entries)
		runs, now := schedule.Of(s.Name), r.tracker.Now()
		if hasBegun = !onlyIfDue || runs.IsDue(now.Unix); hasBegun {
			return schedule.With(runs.Begin(s, now.Unix, now.Awake))
		}
		return schedule
	})
	if err != nil || !hasBegun {
		return 0, err
	}

	var outcome source.Outcome
	failure := withInbox(ctx, func(in *app.Internal) (err error) {
		id, outcome, err = r.listAndSend(ctx, in)
		return err
	})
	if failure != nil {
		outcome.Error = domain.Escape(domain.Truncate(failure.Error(), maxErrorBytes))
	}
	err = records.EditSourceSchedule(context.WithoutCancel(ctx), func(schedule source.Schedule) source.Schedule {
		return schedule.With(schedule.Of(s.Name).End(s, outcome, r.tracker.Now().Unix))
	})
	if failure != nil {
		return 0, r.newFailedError(failure, DryRunAdvice(s.Name))
	}
	return id, err
}

func (r *Runner) newFailedError(cause error, remedy string) error {
	return &domain.Error{Code: domain.IO, Text: "the source " + r.Source.Name + " has failed: " + domain.Escape(cause.Error()), Remedy: remedy}
}

// takeLock locks a source. If another process has the lock, it waits for that or gives up.
func takeLock(ctx context.Context, lock *os.File, waits bool) (isLocked bool, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, source.StuckAfter*time.Second, &domain.Error{
		Code: domain.Busy, Text: "another run of this source is stuck", Remedy: "end the other tundish sources run, and try again",
	})
	defer cancel()
	for {
		if isLocked, err = filelock.Lock(lock); isLocked || err != nil || !waits {
			return isLocked, err
		}
		select {
		case <-ctx.Done():
			return false, context.Cause(ctx)
		case <-time.After(lockPause):
		}
	}
}

var errTooLong = errors.New("the run has lasted two minutes; the machine may have slept meanwhile")

// listAndSend runs the command, and stores the news together with the memory.
func (r *Runner) listAndSend(ctx context.Context, in *app.Internal) (id int64, _ source.Outcome, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, source.StuckAfter*time.Second, errTooLong)
	defer cancel()

	began, err := in.Now(ctx)
	if err != nil {
		return 0, source.Outcome{}, err
	}
	events, err := r.list(ctx, began)
	if err != nil {
		return 0, source.Outcome{}, err
	}

	if schedule, _ := r.tracker.Schedule(); schedule.Of(r.Source.Name).Digest != r.Source.Digest() { // a wrong file has no entries
		return 0, source.Outcome{}, errors.New("its entry was edited or removed during the run")
	}

	for {
		id, outcome, err := r.send(ctx, in, events, began)
		if !errors.Is(err, app.ErrStateChanged) { // otherwise another machine was faster
			return id, outcome, err
		}
	}
}

// send compares the events of a run that began at a time with the memory, and commits the result.
func (r *Runner) send(ctx context.Context, in *app.Internal, events []source.Event, began int64) (id int64, outcome source.Outcome, err error) {
	s := r.Source
	state, err := in.State(ctx, s.StateName())
	if err != nil {
		return 0, outcome, err
	}
	now, err := in.Now(ctx)
	if err != nil {
		return 0, outcome, err
	}
	if now-began >= source.StuckAfter { // another machine may have sent and forgotten these events since
		return 0, outcome, errTooLong
	}
	var memory source.Memory
	_ = json.Unmarshal(state.Data, &memory) // there is none before the first run
	plan := s.Next(memory, events, now)
	outcome = source.Outcome{Listed: int64(len(events)), HasSent: plan.Message != "", IsBacklog: plan.IsBacklog, UntilTick: plan.Memory.Timer.Due - now}
	if domain.JSON(plan.Memory) == string(state.Data) {
		return 0, outcome, nil
	}

	mailbox, _ := inbox.Mailbox(s.To) // the file's reader has checked the name
	change := app.StateChange{Name: state.Name, Version: state.Version, Keep: keepMemory, Queue: mailbox, Withdraw: plan.Withdraw}
	if sender := s.Sender(); outcome.HasSent {
		if err := in.OpenMailbox(ctx, s.To); err != nil {
			return 0, outcome, err
		}
		change.Publish = []app.Message{{Key: &sender, Payload: inbox.Message{From: sender, Text: plan.Message}.JSON()}}
	}
	change.Data = func(ids []int64) ([]byte, error) {
		if len(ids) == 0 {
			return []byte(domain.JSON(plan.Memory)), nil
		}
		id = ids[0]
		return []byte(domain.JSON(s.AfterSending(plan.Memory, id))), nil
	}
	_, err = in.CommitState(ctx, change)
	return id, outcome, err
}

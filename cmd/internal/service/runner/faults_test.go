//go:build unix

package runner_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/service/runner"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/faults"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// These functions go on after an error of the store, and print it.
var notedRecoveries = []string{
	"cancelIfTicked",   // the job returns later
	"reportIfFinished", // only a message to the user is lost
	"tellUser",         // likewise
}

// These functions go on silently.
var silentRecoveries = []string{
	"probe",             // the watcher looks again
	"refreshLookahead",  // the watcher may end the run while the consumer looks for more jobs
	"rereadRules",       // the last rules stay in force
	"storeConversation", // the program has no conversation, so there is nothing to store

	// These only look for advice.
	"warnOfFinishedItems", "noteEarlierQueue", "noteHowJobsTravel", "adviseOnUnknownName", "adviseNewName",
}

// faultyStore fails a whole transaction. The tests of package app fail each call within one.
type faultyStore struct {
	storage.Store
	fault        *faults.Fault
	afterFailure func() // is called before the error of a write is returned
}

func (s faultyStore) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.fault.Call(func() error { return s.Store.View(ctx, fn) })
}

func (s faultyStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	err := s.fault.Call(func() error { return s.Store.Update(ctx, fn) })
	if errors.Is(err, faults.ErrInjected) {
		s.afterFailure()
	}
	return err
}

// site is a folder, which is the current one, and a database.
type site struct {
	*testing.T
	database *memory.Database
	healthy  *service.Service
	options  runner.Options

	mu     sync.Mutex
	output strings.Builder // the notes, and what the programs have printed as errors
	onNote func(note string)
}

func newSite(t *testing.T) *site {
	t.Chdir(t.TempDir())
	s := &site{T: t, database: memory.New(), onNote: func(string) {}}
	s.healthy = servicetest.Open(t, s.database.Open(), ports.SystemClock())
	s.options = runner.Options{
		Subscription: "jobs", Subscriber: "worker", Queue: "jobs", Command: []string{"true"}, Timeout: time.Hour, Person: "ann", IsOnTerminal: true,
		CommandLine: func(...string) string { return "" }, RecordEvent: func(history.Event) {}, StartNotifier: func(context.Context) {},
		Stdout: io.Discard, Stderr: s,
		Note: func(format string, args ...any) {
			fmt.Fprintf(s, format+"\n", args...)
			s.onNote(fmt.Sprintf(format, args...))
		},
	}
	return s
}

func (s *site) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.output.Write(text)
}

func (s *site) must(results ...any) {
	s.Helper()
	if err, failed := results[len(results)-1].(error); failed {
		s.Fatal(err)
	}
}

// addJob publishes a job that has so many attempts.
func (s *site) addJob(attempts int64) {
	rules := inbox.Rules{Queue: "jobs", Share: inbox.One, Consume: inbox.OnAck, Limit: 1, Lease: 3600, MaxAttempts: attempts}
	s.must(s.healthy.Inbox.Subscribe(s.Context(), app.Subscribe{Name: "jobs", Subscriber: "worker", Rules: &rules}))
	s.must(s.healthy.Inbox.Publish(s.Context(), app.Message{Queue: "jobs", Payload: []byte(`"Fix it"`)}))
}

// useFile writes a checklist, and makes it that of the next run.
func (s *site) useFile(name, checklist string) {
	s.must(os.WriteFile(name, []byte(checklist), 0o600))
	file, err := runner.ReadFile(name, false)
	s.must(err)
	s.options.File = file
}

type storeCase struct {
	name    string
	prepare func(s *site)
	isDry   bool
	want    string // a part of the error while the store works; empty for none
}

func TestEachErrorOfTheStoreIsPassedOn(t *testing.T) {
	for _, c := range []storeCase{
		{name: "a job that succeeds", prepare: func(s *site) { s.addJob(1) }},
		{name: "a job that dies", want: "dead letters remain", prepare: func(s *site) {
			s.addJob(1)
			s.options.Command = []string{"false"}
		}},
		{name: "a missing program", want: "cannot be started", prepare: func(s *site) {
			s.addJob(1)
			s.options.Command = []string{"./missing"}
		}},
		{name: "an unknown name", want: "there is no subscription", prepare: func(s *site) { s.options.Queue = "" }},
		{name: "another queue", want: "reads the queue", prepare: func(s *site) {
			s.addJob(1)
			s.options.Queue = "other"
		}},
		{name: "a file whose second task gets ticked", prepare: func(s *site) {
			s.useFile("todo.md", "- [ ] one\n- [ ] two\n")
			s.options.Command = []string{"sh", "-c", `printf '%s\n' '- [x] one' '- [x] two' >todo.md`}
		}},
		{name: "a dry run after a task was removed", isDry: true, prepare: func(s *site) {
			s.useFile("todo.md", "- [ ] one\n- [ ] two\n")
			missing := s.options
			missing.Command = []string{"./missing"}
			_ = runner.Run(s.Context(), s.healthy, missing) // both jobs stay open
			s.useFile("todo.md", "- [ ] two\n")
		}},
		{name: "a file that has another queue", isDry: true, want: "already in the queue", prepare: func(s *site) {
			s.useFile("todo.md", "- [ ] one\n")
			s.must(runner.Run(s.Context(), s.healthy, s.options))
			s.options.Subscription, s.options.Queue = "other", "other"
		}},
		{name: "a file whose name is taken", isDry: true, want: "has no file", prepare: func(s *site) {
			s.addJob(1)
			s.useFile("todo.md", "- [ ] one\n")
			s.options.IsNamed = true
		}},
	} {
		t.Run(c.name, func(t *testing.T) { faults.Each(t, func(fault *faults.Fault) { c.check(newSite(t), fault) }) })
	}
}

func (c storeCase) check(s *site, fault *faults.Fault) {
	c.prepare(s)

	// Once no job is open, the watcher may end the run before the consumer's last turn has failed.
	cameAfterLastJob := false
	store := faultyStore{s.database.Open(), fault, func() {
		hasOpenJobs, err := s.healthy.HasOpenJobs(s.Context(), "jobs")
		cameAfterLastJob = err == nil && !hasOpenJobs && fault.IsWithin("commitTurn")
	}}
	faulty := servicetest.Open(s.T, store, ports.SystemClock())
	ctx, interrupt := context.WithCancelCause(s.Context())
	defer interrupt(nil)
	s.onNote = func(note string) {
		if strings.Contains(note, faults.ErrInjected.Error()) && fault.IsWithin("cancelIfTicked") {
			interrupt(faults.ErrInjected) // instead of waiting for the job's return
		}
	}

	var err error
	if c.isDry {
		_, err = runner.DryRun(ctx, faulty.Inbox, s.options)
	} else {
		err = runner.Run(ctx, faulty, s.options)
	}

	isNoted := strings.Contains(s.output.String(), faults.ErrInjected.Error())
	hadOtherError := c.want != "" && !c.isDry && fault.IsWithin("finish", "commitTurn") // the first cause of the end is the one to tell
	mayRecover := fault.IsWithin(silentRecoveries...) || (fault.IsWithin(notedRecoveries...) || cameAfterLastJob) && isNoted || hadOtherError
	switch {
	case errors.Is(err, faults.ErrInjected):
	case fault.HasStruck() && !mayRecover:
		s.Errorf("got %v, want the error of this call:%v\n%s", err, fault, &s.output)
	case !isError(err, c.want):
		s.Errorf("got %v, want %q%v\n%s", err, c.want, fault, &s.output)
	case err == nil && !c.isDry:
		hasOpenJobs, err := s.healthy.HasOpenJobs(s.Context(), "jobs")
		s.must(err)
		if hasRun := strings.Contains(s.output.String(), "job 1 starts"); !hasRun || hasOpenJobs {
			s.Errorf("the run has succeeded, but its jobs are not done%v\n%s", fault, &s.output)
		}
	}
}

// isError reports whether err contains a text, or is nil if that is empty.
func isError(err error, text string) bool {
	if text == "" {
		return err == nil
	}
	return err != nil && strings.Contains(err.Error(), text)
}

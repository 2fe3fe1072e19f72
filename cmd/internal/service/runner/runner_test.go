//go:build unix

package runner_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/service/runner"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports"
)

// Rules: WORK-1.1, WORK-5.1, JOB-6.1
func TestRunnersThatStartTogetherDoEachJobOnceAndNotifyOnce(t *testing.T) {
	const jobs = 20
	s := servicetest.Open(t, memory.New().Open(), ports.SystemClock())
	for n := 1; n <= jobs; n++ {
		if _, err := s.Inbox.Publish(t.Context(), app.Message{Queue: "jobs", Payload: fmt.Append(nil, n)}); err != nil {
			t.Fatal(err)
		}
	}

	var outputs [2]strings.Builder
	var notifications atomic.Int32
	var runners sync.WaitGroup
	for i := range outputs {
		runners.Go(func() {
			err := runner.Run(t.Context(), s, runner.Options{
				Subscription: "night", Subscriber: "worker", Queue: "jobs", Command: []string{"cat"}, Timeout: time.Hour,
				CommandLine: func(...string) string { return "" }, RecordEvent: func(history.Event) {},
				Stdout: &outputs[i], Stderr: io.Discard, Note: t.Logf, StartNotifier: func(context.Context) { notifications.Add(1) },
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	runners.Wait()

	if runs := strings.Fields(outputs[0].String() + outputs[1].String()); len(runs) != jobs || notifications.Load() != 1 {
		t.Errorf("%d notifications after the runs %v", notifications.Load(), runs)
	}
	for id := int64(1); id <= jobs; id++ {
		if job, err := s.Inbox.Job(t.Context(), id); err != nil || len(job.Acks) != 1 || job.Acks[0].Note != fmt.Sprint(id) {
			t.Errorf("job %d has the acks %+v (%v)", id, job.Acks, err)
		}
	}
}

// A terminal blocks after Ctrl-S. The job that was leased meanwhile has only one attempt.
// Rules: WORK-3.7
func TestBlockedTerminalCostsTheNextJobNoAttempt(t *testing.T) {
	short.Skip(t)
	const lease = 3 * time.Second
	s := newSite(t)
	rules := inbox.Rules{Queue: "jobs", Share: inbox.One, Consume: inbox.OnAck, Limit: 1, Lease: int64(lease.Seconds()), MaxAttempts: 1}
	s.must(s.healthy.Inbox.Subscribe(t.Context(), app.Subscribe{Name: "jobs", Subscriber: "worker", Rules: &rules}))
	for range 2 {
		s.must(s.healthy.Inbox.Publish(t.Context(), app.Message{Queue: "jobs", Payload: []byte("1")}))
	}
	s.onNote = func(note string) {
		if strings.HasPrefix(note, "job 1 is done") {
			time.Sleep(lease + time.Second) // long enough for a lease to end, unless it is renewed
		}
	}

	err := runner.Run(t.Context(), s.healthy, s.options)
	if notes := s.output.String(); err != nil || !strings.Contains(notes, "job 2 is done") || strings.Contains(notes, "in time") {
		t.Errorf("the run has ended with %v:\n%s", err, notes)
	}
}

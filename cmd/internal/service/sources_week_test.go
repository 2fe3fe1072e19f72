package service_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	weekHour  = 3600
	weekDay   = 24 * weekHour
	weekStart = 20_000 * weekDay
	tickEvery = 3 * weekHour
)

// week is a tracker of issues, and two machines that share a database. The runs, their records and the notifier's
// rule are the real ones; only the commands and the time are simulated. It is the store and the clock of its inbox.
type week struct {
	storage.Store
	*testing.T
	random   *rand.Rand
	now      int64
	inbox    *app.Internal
	machines [2]*machine
	running  *machine // nil between runs

	open             []int // the numbers of the open issues
	lastIssue        int
	listed, received map[int]int // by issue: how many successful runs have listed it, and how often it has arrived
	wasEmpty         bool        // the last successful listing may have been empty by mistake
	ticks            []int64
	happened         map[string]int // by kind of mishap
}

type machine struct {
	*session.Registry
	memory      notify.Memory
	notified    []string
	asleepUntil int64
	isBusy      bool
}

var errKilled = errors.New("killed") // a panic with it ends a run, which then records nothing more

func (w *week) Now() time.Time { return time.Unix(w.now, 0) }

func (w *week) Elapsed() time.Duration { return 0 }

// happens decides whether a mishap of a run happens now.
func (w *week) happens(mishap string, percent int) bool {
	if w.running == nil || w.random.IntN(100) >= percent {
		return false
	}
	w.happened[mishap]++
	return true
}

func (w *week) Update(ctx context.Context, fn func(storage.Writer) error) error {
	if w.happens("the other machine commits first", 30) {
		w.tend(w.otherThan(w.running)) //nolint:contextcheck // another machine does not share the context of this run
	}
	if w.happens("killed before the commit", 8) {
		panic(errKilled)
	}
	err := w.Store.Update(ctx, fn)
	if w.happens("killed after the commit", 8) {
		panic(errKilled)
	}
	return err
}

func (w *week) otherThan(m *machine) *machine {
	if m == w.machines[0] {
		return w.machines[1]
	}
	return w.machines[0]
}

func newWeek(t *testing.T, seed uint64) *week {
	w := &week{
		Store: memory.New().Open(), T: t, random: rand.New(rand.NewPCG(seed, 7)), now: weekStart,
		listed: map[int]int{}, received: map[int]int{}, happened: map[string]int{},
	}
	var err error
	if w.inbox, err = app.NewInternal(app.Options{Store: w, Clock: w, Expressions: jq.New(), Payloads: payload.New()}); err != nil {
		t.Fatal(err)
	}
	if err := w.inbox.OpenMailbox(t.Context(), "app"); err != nil {
		t.Fatal(err)
	}
	entries := []source.Source{
		{Name: "issues", To: "app", Every: 1200, Command: []string{"list"}, JQ: ".[]", ID: ".number", Text: "Fix each."},
		{Name: "expired", To: "app", Every: weekHour, Command: []string{"list"}},
		{Name: "timer", To: "app", Every: tickEvery, Text: "Look."},
	}
	for i := range w.machines {
		home := t.TempDir()
		m := &machine{Registry: session.Open(home, filepath.Join(home, "server"), true)}
		m.Sources.Now = func() rules.Instant { return rules.Instant{Unix: w.now} }
		m.Sources.ReadFile = func() source.File {
			return source.File{Digest: "1", Parse: func() ([]source.Source, error) { return entries, nil }}
		}
		w.machines[i] = m
	}
	return w
}

// tend does what the waiter and the notifier of a machine do.
func (w *week) tend(m *machine) {
	if m.isBusy || w.now < m.asleepUntil {
		return
	}
	outer := w.running
	w.running, m.isBusy = m, true
	for _, name := range m.Sources.Tend(w.Context(), &session.Record{Name: "app"}, time.Hour) {
		w.run(m, name)
	}
	w.running, m.isBusy = outer, false

	var notifications []notify.Notification
	m.memory, notifications = m.memory.Next(service.NotifyEntries(service.SourceFindings(m.Registry)), w.now)
	for _, n := range notifications {
		m.notified = append(m.notified, n.Text)
	}
}

func (w *week) run(m *machine, name string) {
	defer func() {
		if cause := recover(); cause != nil && cause != any(errKilled) {
			panic(cause)
		}
	}()
	runner, err := m.Sources.Runner(name, jq.New())
	if err != nil {
		w.Fatal(err)
	}
	var listed []int
	runner.Output = func(context.Context) (output []byte, err error) {
		switch {
		case name == "expired" && w.now >= weekStart+weekDay:
			return nil, errors.New("the token has expired")
		case name == "expired":
			return nil, nil
		}
		listed = w.open
		return w.listIssues(m, &listed) //nolint:contextcheck // the other machine may run meanwhile
	}
	withInbox := func(_ context.Context, do func(*app.Internal) error) error { return do(w.inbox) }
	if _, err := runner.Run(w.Context(), withInbox, true); err == nil {
		for _, number := range listed {
			w.listed[number]++
			w.wasEmpty = false
		}
	}
}

// listIssues is the command of the source issues.
func (w *week) listIssues(m *machine, listed *[]int) ([]byte, error) {
	var issues []string
	for _, number := range *listed {
		issues = append(issues, fmt.Sprintf(`{"number":%d,"updated":%d}`, number, w.now))
	}
	output := "[" + strings.Join(issues, ",") + "]"
	switch {
	case w.happens("the command fails", 8):
		return nil, errors.New("exit status 1")
	case w.happens("half a listing", 4):
		output = output[:len(output)/2]
	case w.happens("killed in the command", 4):
		panic(errKilled)
	case !w.wasEmpty && w.happens("an empty listing", 8): // two in a row could span an hour
		output, *listed, w.wasEmpty = "[]", nil, true
	case !w.otherThan(m).isBusy && w.happens("the machine sleeps in the command", 3):
		w.pass(3*weekHour, w.otherThan(m))
	}
	return []byte(output), nil
}

// pass lets time pass, in which issues come and go, and the sessions of some machines are open.
func (w *week) pass(seconds int64, open ...*machine) {
	outer := w.running
	w.running = nil
	for end := w.now + seconds; w.now < end; {
		w.now += 600 + w.random.Int64N(1200)
		if w.random.IntN(4) == 0 {
			w.lastIssue++
			w.open = append(w.open, w.lastIssue)
		}
		if len(w.open) > 0 && w.random.IntN(5) == 0 {
			w.open = w.open[1:]
		}
		for _, m := range open {
			if w.random.IntN(40) == 0 {
				m.asleepUntil = w.now + 6*weekHour
			}
			w.tend(m)
			w.read()
		}
	}
	w.running = outer
}

// read is the agent. Each message wakes it, so each must have news.
func (w *week) read() {
	var mail strings.Builder
	if _, err := w.inbox.Pull(w.Context(), app.Pull{Due: true, Subscriber: "app", MaxBytes: 1 << 20}, &mail); err != nil {
		w.Fatal(err)
	}
	for _, message := range strings.Split(mail.String(), "[mail:app#")[1:] {
		events := strings.Split(message, "\n> ")[1:]
		if strings.Contains(message, "from source:timer") {
			w.ticks = append(w.ticks, w.now)
		} else if len(events) == 0 {
			w.Errorf("woken without news: %s", message)
		}
		for _, event := range events {
			var number int
			fmt.Sscanf(event, `{"number":%d`, &number)
			w.received[number]++
		}
	}
}

// Rules: SRC-3.1, SRC-3.2, SRC-3.3, SRC-3.4, SRC-5.4, SRC-5.5, SRC-6.1
func TestInAWeekOfMishapsEachListedEventArrivesOnce(t *testing.T) {
	happened := map[string]int{}
	for seed := range uint64(3) {
		w := newWeek(t, seed)
		w.pass(2*weekDay, w.machines[:]...)
		w.pass(2*weekDay + 12*weekHour) // all sessions are closed
		w.pass(2*weekDay+12*weekHour, w.machines[:]...)

		for number := 1; number <= w.lastIssue; number++ {
			if got := w.received[number]; got > 1 || got == 0 && w.listed[number] > 0 {
				t.Errorf("seed %d: issue %d was listed %d times, and has arrived %d times", seed, number, w.listed[number], got)
			}
		}
		const openFor = 4*weekDay + 12*weekHour
		if len(w.received) < 30 || len(w.ticks) < openFor/tickEvery/2 || len(w.ticks) > openFor/tickEvery+3 {
			t.Errorf("seed %d: %d issues and %d ticks have arrived", seed, len(w.received), len(w.ticks))
		}
		for i := 2; i < len(w.ticks); i++ { // a late tick may be close to the next one
			if w.ticks[i]-w.ticks[i-2] < tickEvery {
				t.Errorf("seed %d: three ticks within an interval: %v", seed, w.ticks[i-2:i+1])
			}
		}
		for _, m := range w.machines {
			if told := strings.Join(m.notified, "\n"); strings.Count(told, "source expired") != 1 || strings.Contains(told, "token") {
				t.Errorf("seed %d: the notifications are:\n%s", seed, told)
			}
		}
		for mishap, count := range w.happened {
			happened[mishap] += count
		}
	}
	if len(happened) != 8 {
		t.Errorf("only these mishaps have happened: %v", happened)
	}
}

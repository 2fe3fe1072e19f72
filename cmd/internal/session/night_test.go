package session

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// clock is moved by the test, and by those who sleep.
type clock struct {
	now            time.Time
	followsMachine bool // catchUp moves it too
}

func (c *clock) Now() time.Time           { return c.now }
func (c *clock) Elapsed() time.Duration   { return c.now.Sub(time.Unix(0, 0)) }
func (c *clock) sleep(left time.Duration) { c.now = c.now.Add(left) }
func (c *clock) until(end time.Time) bool { return c.now.Before(end) }

// followMachine sets the clock to the machine's time, for tests that compare the two.
func (c *clock) followMachine() { c.now, c.followsMachine = time.Now(), true }

// catchUp follows a step that has stored the machine's time, as hooks and files do. Otherwise, a stall before that step
// would shorten the pauses that the test makes after it.
func (c *clock) catchUp() {
	if now := time.Now(); c.followsMachine && c.now.Before(now) {
		c.now = now
	}
}

// night is an agent's idle session, with what it was woken with.
type night struct {
	*testing.T
	clock *clock
	inbox *app.Internal
	texts []string // of the wake-ups
}

func newNight(t *testing.T) *night {
	n := &night{T: t, clock: &clock{now: time.Date(2026, 12, 16, 22, 0, 0, 0, time.UTC)}}
	var err error
	n.inbox, err = app.NewInternal(app.Options{
		Store: memory.New().Open(), Clock: n.clock, Expressions: jq.New(), Payloads: payload.New(),
		Retention: func(string) inbox.Retention { return inbox.DefaultRetention() },
	})
	n.must(err)
	for _, queue := range []string{"ci", "mail:fixer"} {
		rules := inbox.DefaultRules(queue)
		_, err = n.inbox.Subscribe(t.Context(), app.Subscribe{Name: queue, Subscriber: "fixer", Rules: &rules})
		n.must(err)
	}
	return n
}

func (n *night) must(err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

func (n *night) publish(queue, text string) {
	n.Helper()
	_, err := n.inbox.Publish(n.Context(), app.Message{Queue: queue, Payload: fmt.Appendf(nil, "%q", text)})
	n.must(err)
}

// waiter is a new process for the session, with the memory of the one before.
func (n *night) waiter(folder string) *Waiter {
	n.Helper()
	agentHost, _ := host.Find("opencode")
	hook := Hook{Host: agentHost, Getenv: func(string) string { return "" }, As: "fixer"}
	w, err := Open(folder, folder+"/t.db", false).StartWaiter(n.Context(), &WakeHook{Hook: hook, Every: time.Minute, Now: n.clock.Now, Out: n})
	n.must(err)
	if w == nil {
		n.Fatal("another process waits for the session")
	}
	w.sleep = n.clock.sleep
	return w
}

func (n *night) HasReader() bool { return true }

func (n *night) Write(text []byte) (int, error) {
	n.texts = append(n.texts, string(text))
	return len(text), nil
}

// A night of 500 events, one in ten of them a message, and an agent that is idle but
// for the turns that mail causes: no event is lost or comes twice, no wake-up is
// empty, and there are no more wake-ups than minutes and messages.
// Rules: WAKE-2.1, WAKE-6.1
func TestANightOf500EventsLosesNoneAndWakesRarely(t *testing.T) {
	short.Skip(t)
	n := newNight(t)
	random := rand.New(rand.NewPCG(1, 2))
	folder, begin := t.TempDir(), n.clock.now
	const events, hours = 500, 8
	at := make([]time.Duration, events)
	for i := range at {
		at[i] = time.Duration(random.Int64N(int64(hours * time.Hour)))
	}
	messages := 0
	w, reopened := n.waiter(folder), true
	for n.clock.until(begin.Add((hours + 2) * time.Hour)) {
		for i, when := range at {
			if when >= 0 && n.clock.now.Sub(begin) >= when {
				queue := "ci"
				if i%10 == 0 {
					queue = "mail:fixer"
					messages++
				}
				n.publish(queue, fmt.Sprintf("event-%d.", i))
				at[i] = -1
			}
		}
		next, err := w.ProbeInbox(t.Context(), n.inbox, reopened)
		n.must(err)
		reopened = false
		if next == app.Done { // its turn takes some seconds, and then there is a new process
			n.must(w.Close())
			n.clock.sleep(4 * time.Second)
			w, reopened = n.waiter(folder), true
		}
		n.clock.sleep(2 * time.Second)
	}
	all := strings.Join(n.texts, "\n")
	for i := range events {
		if count := strings.Count(all, fmt.Sprintf("event-%d.", i)); count != 1 {
			t.Errorf("event %d came %d times", i, count)
		}
	}
	for i, text := range n.texts {
		if text == "" {
			t.Errorf("wake-up %d was empty", i)
		}
	}
	t.Logf("%d wake-ups for %d events, %d of them messages", len(n.texts), events, messages)
	if most := hours*60 + messages; len(n.texts) > most || len(n.texts) < 50 {
		t.Errorf("there were %d wake-ups, want at most %d", len(n.texts), most)
	}
}

package outbox

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

const (
	day       = 24 * time.Hour
	monthTick = 20 * time.Minute
)

// monthRoute says how the workers of a simulated month can resolve an unknown outcome.
type monthRoute struct{ isIdempotent, hasVerifier, hasLedger bool }

// monthCost counts the calls for the prompts that always fail.
type monthCost struct {
	sends, verifications, queries []monthCall
}

// monthCall is a call about the only prompt of a session.
type monthCall struct {
	session string
	at      time.Time
}

func (c monthCost) String() string {
	return fmt.Sprintf("%d sends, %d verifications, %d queries", len(c.sends), len(c.verifications), len(c.queries))
}

// monthReceiver is a receiver with outages. A prompt's text says how the receiver treats it:
//
//   - "healthy" and "unavailable" arrive unless it is down, and so does "hiccup", but at the second try;
//   - "stored" arrives during an outage, and "dropped" does not, but the answers to both are lost;
//   - "fails: crash" never gets an answer, and "fails: refusal" is always refused.
type monthReceiver struct {
	mu       sync.Mutex
	isDown   bool
	sends    map[string]int // by id
	arrivals map[string]int // by id
	cost     monthCost
}

func (m *monthReceiver) setDown(isDown bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.isDown = isDown
}

// pauseFor gives the calls of one tick a fixed order, so that the scheduler cannot change the counts.
func pauseFor(e Entry) { <-time.After(time.Duration(e.Seq) * time.Microsecond) }

func (m *monthReceiver) deliver(_ context.Context, _, session string, e Entry) error {
	pauseFor(e)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sends[e.ID]++
	if strings.HasPrefix(session, "fails") {
		m.cost.sends = append(m.cost.sends, monthCall{session, time.Now()})
	}

	isFirst := m.sends[e.ID] == 1
	switch {
	case isFirst && e.Text == "stored":
		m.arrivals[e.ID]++
		return Ambiguous(errCut)
	case isFirst && e.Text == "dropped", e.Text == "fails: crash":
		return Ambiguous(errCut)
	case m.isDown, isFirst && e.Text == "hiccup":
		return Transient(errCut)
	case e.Text == "fails: refusal":
		return errCut
	}
	m.arrivals[e.ID]++
	return nil
}

func (m *monthReceiver) verify(_ context.Context, _, session string, e Entry) Verdict {
	pauseFor(e)
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case strings.HasPrefix(session, "fails"):
		m.cost.verifications = append(m.cost.verifications, monthCall{session, time.Now()})
		return VerdictInconclusive
	case m.isDown:
		return VerdictInconclusive
	case m.arrivals[e.ID] > 0:
		return VerdictDelivered
	}
	return VerdictAbsent
}

func (m *monthReceiver) query(_ context.Context, _, session, id string, _ uint32) (string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	// A query asks about a second attempt only if the ledger is up, so the calls of one moment count once.
	call := monthCall{session, time.Now()}
	if strings.HasPrefix(session, "fails") && !slices.Contains(m.cost.queries, call) {
		m.cost.queries = append(m.cost.queries, call)
	}

	switch {
	case m.isDown:
		return "", errCut
	case m.arrivals[id] > 0:
		return LedgerStateAdmitted, nil
	}
	return "", nil
}

// monthPrompt is an accepted prompt.
type monthPrompt struct {
	id, session, text string
	acceptedAt        time.Time
}

// countCalls counts the calls about the prompt while its age was between from and to.
func (p monthPrompt) countCalls(calls []monthCall, from, to time.Duration) (count int) {
	for _, call := range calls {
		if age := call.at.Sub(p.acceptedAt); call.session == p.session && from < age && age < to {
			count++
		}
	}
	return count
}

// monthChecks is the most checks that a prompt can get in its week. Each of the two workers looks for them once a day.
const monthChecks = 2 * 7

// maxSendsOf returns how often a prompt that always fails may be sent. Only on an idempotent route is a check a send.
func (route monthRoute) maxSendsOf(text string) int {
	switch {
	case text == "fails: refusal":
		return 5
	case route.isIdempotent:
		return 1 + 40 + monthChecks
	}
	return 1
}

// fateOf returns how often a prompt must have arrived after an outage, and whether it is still in the outbox.
func (route monthRoute) fateOf(text string) (arrivals int, isLeft bool) {
	canResolve := route.isIdempotent || route.hasVerifier
	switch {
	case strings.HasPrefix(text, "fails"), text == "dropped" && !canResolve, text == "unavailable" && !route.hasLedger:
		return 0, true
	case text == "stored" && route.isIdempotent:
		return 2, false
	case text == "stored":
		return 1, !canResolve && !route.hasLedger
	}
	return 1, false
}

// startMonthWorkers starts two workers whose ticks alternate, so that a seed decides which of them gets a prompt.
func (r *rig) startMonthWorkers(route monthRoute, receiver *monthReceiver) (stop func()) {
	start := func() func() {
		s, err := New(Options{
			Store: r.other(), Routes: []Route{{Idempotent: route.isIdempotent}},
			Config: Config{Tick: monthTick, ParkedSweepInterval: day, DedupeTTL: time.Second},
		})
		r.must(err)
		if route.hasVerifier {
			s.SetVerifier(receiver.verify)
		}
		if route.hasLedger {
			s.SetLedgerProbe(receiver.query)
		}
		defer wait(monthTick / 2)
		return r.runBy(s, receiver.deliver)
	}

	stopFirst, stopSecond := start(), start()
	wait(time.Minute)
	return func() {
		stopFirst()
		stopSecond()
	}
}

// playMonth runs three periods of ten days. Each has new prompts that always fail, and then an outage of up to six days.
func (r *rig) playMonth(seed uint64, route monthRoute, healthyPerDay int) monthCost {
	receiver := &monthReceiver{sends: map[string]int{}, arrivals: map[string]int{}}
	stop := r.startMonthWorkers(route, receiver)
	defer stop()

	client := r.service(Options{})
	var prompts []monthPrompt
	counts := map[string]int{} // by kind, so that a failing session has the same name with any traffic
	accept := func(batch ...string) {
		for _, text := range batch {
			kind, _, _ := strings.Cut(text, ":")
			counts[kind]++
			session := fmt.Sprintf("%s-%d", kind, counts[kind])
			prompts = append(prompts, monthPrompt{id: r.accept(client, session, text), session: session, text: text, acceptedAt: time.Now()})
		}
	}
	serve := func(days int) {
		for n := range days * healthyPerDay {
			if n%25 == 7 {
				accept("hiccup")
			} else {
				accept("healthy")
			}
			wait(day / time.Duration(healthyPerDay))
		}
	}

	dice := rand.New(rand.NewPCG(seed, 0))
	for range 3 {
		serve(1)
		accept("fails: crash", "fails: crash", "fails: refusal")
		serve(1)

		outageDays := 1 + dice.IntN(6)
		receiver.setDown(true)
		accept([]string{"dropped", "stored", "unavailable"}[:1+dice.IntN(3)]...)
		wait(time.Duration(outageDays) * day)
		receiver.setDown(false)
		serve(8 - outageDays)

		wait(time.Hour)
		r.checkFates(client, route, receiver, prompts)
	}
	return receiver.cost
}

// checkFates demands that the prompts which can be recovered have arrived, and that the others were left alone.
func (r *rig) checkFates(client *Service, route monthRoute, receiver *monthReceiver, prompts []monthPrompt) {
	entries, err := client.List(r.Context(), "", "")
	r.must(err)
	left := map[string]bool{}
	for _, e := range entries {
		left[e.ID] = true
	}

	receiver.mu.Lock()
	defer receiver.mu.Unlock()
	for _, p := range prompts {
		if arrivals, isLeft := route.fateOf(p.text); receiver.arrivals[p.id] != arrivals || left[p.id] != isLeft {
			r.Errorf("the prompt %q has %d arrivals, want %d; left in the outbox: %t", p.text, receiver.arrivals[p.id], arrivals, left[p.id])
		}
		if !strings.HasPrefix(p.text, "fails") {
			continue
		}

		const staleAge, end = 8 * day, 31 * day
		cost := receiver.cost
		if sends, limit := receiver.sends[p.id], route.maxSendsOf(p.text); sends > limit {
			r.Errorf("the prompt %q was sent %d times, want at most %d", p.text, sends, limit)
		}
		if verifications, limit := p.countCalls(cost.verifications, 0, end), 40+monthChecks; verifications > limit {
			r.Errorf("the prompt %q was verified %d times, want at most %d", p.text, verifications, limit)
		}

		lateSends := p.countCalls(cost.sends, staleAge, end)
		lateChecks := max(p.countCalls(cost.verifications, staleAge, end), p.countCalls(cost.queries, staleAge, end))
		if lateSends > 0 || lateChecks > 0 {
			r.Errorf("when the prompt %q was stale, it had %d sends and %d checks, want none", p.text, lateSends, lateChecks)
		}
	}
}

// Rules: OUT-14.8, OUT-14.10
func TestAMonthOfTrafficGivesFailingPromptsOnlyTheirChecks(t *testing.T) {
	short.Skip(t)
	for name, route := range map[string]monthRoute{
		"plain":               {},
		"idempotent":          {isIdempotent: true},
		"verifier":            {hasVerifier: true},
		"ledger":              {hasLedger: true},
		"verifier and ledger": {hasVerifier: true, hasLedger: true},
	} {
		for seed := range uint64(2) {
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) {
				for _, healthyPerDay := range []int{15, 150} {
					bubble(t, func(r *rig) {
						t.Logf("with %d prompts a day: %v", healthyPerDay, r.playMonth(seed, route, healthyPerDay))
					})
				}
			})
		}
	}
}

package outbox

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

const (
	troubledDays    = 84 * time.Hour
	troubledSession = "troubled"
)

// periods are the times during which something is down, counted from the start of a test.
type periods []period

type period struct{ from, to time.Duration }

func (p periods) include(at time.Duration) bool {
	return slices.ContainsFunc(p, func(one period) bool { return one.from <= at && at < one.to })
}

// troubledWorkspace is a busy workspace whose trouble begins during a send to troubledSession.
type troubledWorkspace struct {
	down, sessionDown, verifierDown periods
	isCrashedBySession              bool // each send to troubledSession takes the receiver down
}

// troublesDuring returns a workspace for each kind of trouble, by its name.
func troublesDuring(trouble period) map[string]*troubledWorkspace {
	var restarts periods
	for at := trouble.from; at < trouble.to; at += 6 * time.Minute {
		restarts = append(restarts, period{at, at + 5*time.Minute})
	}

	return map[string]*troubledWorkspace{
		"outage":        {down: periods{trouble}},
		"restart-loop":  {down: restarts},
		"session-down":  {sessionDown: periods{trouble}},
		"verifier-down": {down: restarts[:1], verifierDown: periods{trouble}},
		"crashes":       {isCrashedBySession: true},
	}
}

// troubledReceiver stands behind a proxy, so the outcome of each send that fails is unknown.
type troubledReceiver struct {
	start        time.Time
	isIdempotent bool

	mu              sync.Mutex
	workspaces      map[string]*troubledWorkspace
	sends, arrivals map[string]int // by id
}

func (t *troubledReceiver) isDownFor(e Entry) bool {
	w, now := t.workspaces[e.WorkspaceID], time.Since(t.start)
	return w.down.include(now) || e.SessionID == troubledSession && w.sessionDown.include(now)
}

func (t *troubledReceiver) crashesOn(e Entry) bool {
	return e.SessionID == troubledSession && t.workspaces[e.WorkspaceID].isCrashedBySession
}

func (t *troubledReceiver) deliver(_ context.Context, workspace, _ string, e Entry) error {
	pauseFor(e)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sends[e.ID]++

	w, now := t.workspaces[workspace], time.Since(t.start)
	switch {
	case t.isDownFor(e):
		if isStoredAnyway := t.sends[e.ID] == 1 && e.Text == "stored" && !t.crashesOn(e); isStoredAnyway {
			t.arrivals[e.ID]++
		}
		return Ambiguous(errCut)
	case t.crashesOn(e):
		w.down = append(w.down, period{now, now + 40*time.Second})
		return Ambiguous(errCut)
	case !t.isIdempotent || t.arrivals[e.ID] == 0:
		t.arrivals[e.ID]++
	}
	return nil
}

func (t *troubledReceiver) verify(_ context.Context, workspace, _ string, e Entry) Verdict {
	pauseFor(e)
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.isDownFor(e), t.workspaces[workspace].verifierDown.include(time.Since(t.start)):
		return VerdictInconclusive
	case t.arrivals[e.ID] > 0:
		return VerdictDelivered
	}
	return VerdictAbsent
}

// deploy starts workers that remember nothing. Their ticks take turns, one each minute.
func (r *rig) deploy(workers int, receiver *troubledReceiver) (stop func()) {
	var stops []func()
	for range workers {
		s, err := New(Options{
			Store: &flaky{Outbox: r.other()}, Routes: []Route{{Idempotent: receiver.isIdempotent, Order: OrderStrict}},
			Config: Config{Tick: time.Duration(workers) * time.Minute, ParkedSweepInterval: day, DedupeTTL: time.Second},
		})
		r.must(err)
		if !receiver.isIdempotent {
			s.SetVerifier(receiver.verify)
		}

		stops = append(stops, r.runBy(s, receiver.deliver))
		wait(time.Minute)
	}

	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// playTroubledDays gives each workspace a prompt about every 25 minutes, and deploys once a day. It returns the prompts.
func (r *rig) playTroubledDays(dice *rand.Rand, workers int, receiver *troubledReceiver, troubleBegins time.Duration) (prompts []Entry) {
	client := r.service(Options{})
	accept := func(session string) {
		text := []string{"stored", "dropped"}[dice.IntN(2)] // by a receiver that goes down
		for _, workspace := range slices.Sorted(maps.Keys(receiver.workspaces)) {
			e, err := client.Accept(r.Context(), workspace, session, "", "", text, nil)
			r.must(err)
			prompts = append(prompts, *e)
		}
	}

	stop := r.deploy(workers, receiver)
	defer func() { stop() }()
	wait(troubleBegins - time.Since(receiver.start))
	accept(troubledSession)

	for nextDeploy := day; time.Since(receiver.start) < troubledDays; {
		wait(time.Duration(1+dice.IntN(50)) * time.Minute)
		accept(fmt.Sprint("session-", len(prompts)))

		if time.Since(receiver.start) >= nextDeploy {
			stop()
			stop = r.deploy(workers, receiver)
			nextDeploy += day
		}
	}
	wait(time.Hour)
	return prompts
}

// checkTroubledPrompts demands that each prompt has arrived once, or is still listed as certainly not delivered. Only
// one that crashes its receiver may be in doubt.
func (r *rig) checkTroubledPrompts(receiver *troubledReceiver, prompts []Entry, maxSends int) {
	entries, err := r.service(Options{}).List(r.Context(), "", "")
	r.must(err)
	isLeft := map[string]bool{}
	for _, e := range entries {
		isLeft[e.ID] = true
		if hasFailed := e.Reason == outbox.ReasonFailed && !e.Unknown; !hasFailed && !receiver.crashesOn(e) {
			r.Errorf("%v: a prompt is left as %s (%s)", e.Lane(), e.Status, e.Reason)
		}
	}

	for _, e := range prompts {
		wantArrivals := 1
		if isLeft[e.ID] {
			wantArrivals = 0
		}
		if arrivals := receiver.arrivals[e.ID]; arrivals != wantArrivals {
			r.Errorf("%v: a prompt has arrived %d times, want %d", e.Lane(), arrivals, wantArrivals)
		}
		if sends := receiver.sends[e.ID]; sends > maxSends {
			r.Errorf("%v: a prompt was sent %d times, want at most %d", e.Lane(), sends, maxSends)
		}
	}
}

// Rules: OUT-13.5, OUT-14.8
func TestTroublesAndDailyDeploysLeaveNoPromptInDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		seed              uint64
		workers, maxSends int
		isIdempotent      bool
	}{
		"three with a verifier":   {seed: 1, workers: 3, maxSends: 5},
		"three, idempotent":       {seed: 2, workers: 3, maxSends: 100, isIdempotent: true},
		"sixteen with a verifier": {seed: 3, workers: 16, maxSends: 5},
		"sixteen, idempotent":     {seed: 4, workers: 16, maxSends: 170, isIdempotent: true},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				dice := rand.New(rand.NewPCG(c.seed, 0))
				trouble := period{from: time.Hour, to: time.Duration(4+dice.IntN(17)) * time.Hour}
				receiver := &troubledReceiver{
					start: time.Now(), isIdempotent: c.isIdempotent, workspaces: troublesDuring(trouble),
					sends: map[string]int{}, arrivals: map[string]int{},
				}
				prompts := r.playTroubledDays(dice, c.workers, receiver, trouble.from)

				r.checkTroubledPrompts(receiver, prompts, c.maxSends)
			})
		})
	}
}

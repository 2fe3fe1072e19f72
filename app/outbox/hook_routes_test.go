package outbox

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// hookedService returns a service with a hook that counts its calls, and a route for each pattern.
func (r *rig) hookedService(hooks *tally, patterns ...string) *Service {
	var routes []Route
	for _, pattern := range patterns {
		routes = append(routes, Route{Workspace: pattern, Deliverer: Deliverer(r.peer.deliver)})
	}
	s := r.service(Options{Routes: routes, Config: Config{Tick: time.Minute}})
	s.SetOnDelivered(hooks.hook)
	return s
}

func (r *rig) runOnce(s *Service, d Deliverer) {
	r.Helper()
	r.must(errorOf(s.RunOnce(r.Context(), d)))
}

func (r *rig) wantDueHooks(want int, when string) {
	r.Helper()
	if got := r.unhooked(); got != want {
		r.Errorf("%s, %d hooks are due, want %d", when, got, want)
	}
}

// Rules: OUT-7.11
func TestAWorkerWithoutAHookLeavesItForOneThatHasIt(t *testing.T) {
	for name, deliver := range map[string]func(r *rig, plain *Service){
		"DeliverOnce": func(r *rig, plain *Service) { r.once(plain, "s") },
		"RunOnce":     func(r *rig, plain *Service) { r.runOnce(plain, r.peer.deliver) },
		"Run":         func(r *rig, plain *Service) { defer r.run(plain)(); wait(time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				var hooks tally
				hooked, plain := r.hookedService(&hooks, "w"), r.service(Options{Store: r.other()})
				r.runOnce(hooked, nil)
				id := r.accept(plain, "s", "text")
				deliver(r, plain)
				r.wantDueHooks(1, "after the delivery")

				r.runOnce(hooked, nil)
				if hooks.of(id) != 1 || hooks.last.Text != "text" || r.peer.times(id) != 1 {
					r.Errorf("the hook ran %d times with %+v, after %d sends", hooks.of(id), hooks.last, r.peer.times(id))
				}
			})
		})
	}
}

// Rules: OUT-7.11
func TestARunningWorkerLeavesTheFailedHookOfANewService(t *testing.T) {
	bubble(t, func(r *rig) {
		plain := r.service(Options{Store: r.other(), Routes: []Route{{Workspace: "w"}, {Workspace: "v", Deliverer: Deliverer(r.peer.deliver)}}})
		defer r.runBy(plain, nil)()
		r.must(errorOf(plain.Accept(r.Context(), "v", "s", "", "", "text", nil)))
		wait(time.Second / 2)
		r.wantDueHooks(0, "before any worker had a hook")

		failing := r.service(Options{OnDelivered: func(ctx, Entry) error { return errCut }})
		r.accept(failing, "s", "text")
		r.runOnce(failing, r.peer.deliver)
		wait(10 * time.Minute)
		r.wantDueHooks(1, "after the hook has failed")
	})
}

// Rules: OUT-7.5, OUT-7.11
func TestOnlyTheHooksOfRecordedRoutesAreLeft(t *testing.T) {
	bubble(t, func(r *rig) {
		plain := r.service(Options{Store: r.other()})
		r.runOnce(r.hookedService(new(tally), "a*"), nil)
		r.runOnce(r.hookedService(new(tally), "b"), nil)
		for _, workspace := range []string{"a1", "b", "c"} {
			r.must(errorOf(plain.Accept(r.Context(), workspace, "s", "", "", "text", nil)))
		}
		r.runOnce(plain, r.peer.deliver)
		r.wantDueHooks(2, "after the deliveries")

		dead := r.hookedService(new(tally))
		r.accept(dead, "s", "text")
		r.delivered(dead, "s")
		wait(time.Hour)
		r.runOnce(plain, r.peer.deliver)
		r.wantDueHooks(2, "after a scan has found a hook of another workspace")
	})
}

// Rules: OUT-7.11
func TestHooksAreLeftForAWeekAfterTheirWorkerLastRan(t *testing.T) {
	bubble(t, func(r *rig) {
		stop := r.runBy(r.hookedService(new(tally), "*"), nil)
		wait(2 * day)
		stop()

		plain := r.service(Options{Store: r.other(), Config: Config{Tick: 10 * time.Minute}})
		r.accept(plain, "s", "text")
		defer r.run(plain)()
		wait(7*day - 2*time.Hour)
		r.wantDueHooks(1, "after nearly a week")
		wait(3 * time.Hour)
		r.wantDueHooks(0, "after a week")
	})
}

// Rules: OUT-7.11
func TestDamagedHookRoutesLoseNoHookAndAreReplaced(t *testing.T) {
	bubble(t, func(r *rig) {
		r.must(r.place.Open().Update(r.Context(), func(w storage.Writer) error {
			return w.PutState(inbox.State{Name: "tundish/outbox/hook-routes", Version: 1, Data: []byte("{")})
		}))
		plain := r.service(Options{Store: r.other()})
		r.accept(plain, "s", "text")
		defer r.run(plain)()
		wait(time.Minute)
		r.wantDueHooks(1, "while the state is damaged")

		r.runOnce(r.hookedService(new(tally), "other"), nil)
		wait(time.Minute)
		r.wantDueHooks(0, "once the state names only another workspace")
	})
}

// countingStore counts the reads of the hook routes, and the delivered records that scans read.
type countingStore struct {
	*remote
	routeReads, hookRecords atomic.Int32
}

func (s *countingStore) HookRoutes(ctx ctx) (outbox.HookRoutes, error) {
	s.routeReads.Add(1)
	return s.remote.HookRoutes(ctx)
}

func (s *countingStore) ViewOutbox(ctx ctx, fn func(storage.OutboxReader) error) error {
	return s.remote.ViewOutbox(ctx, func(r storage.OutboxReader) error { return fn(countingReader{r, &s.hookRecords}) })
}

type countingReader struct {
	storage.OutboxReader
	hookRecords *atomic.Int32
}

func (r countingReader) DueHooks(workspaces storage.WorkspaceFilter, now, beyond time.Time, limit int) ([]storage.DeliveredRecord, error) {
	records, err := r.OutboxReader.DueHooks(workspaces, now, beyond, limit)
	r.hookRecords.Add(int32(len(records)))
	return records, err
}

// Rules: OUT-7.5, OUT-7.11
func TestLeavingHooksCostsNoReadForEachPromptOrTick(t *testing.T) {
	for hasHookedWorker, wantDue := range map[bool]int{false: 0, true: 50} {
		bubble(t, func(r *rig) {
			if hasHookedWorker {
				r.runOnce(r.hookedService(new(tally), "*"), nil)
			}
			store := &countingStore{remote: newRemote(r.place.Open())}
			plain := r.service(Options{Store: store})
			for n := range 50 {
				r.accept(plain, fmt.Sprint(n%10), "text")
			}
			defer r.run(plain)()
			wait(time.Second / 2)
			r.wantDueHooks(wantDue, "after the deliveries")

			wait(5 * time.Minute)
			if reads, records := store.routeReads.Load(), store.hookRecords.Load(); reads != 1 || records != 0 {
				r.Errorf("the worker has read the routes %d times, and %d delivered records; want once, and none", reads, records)
			}
		})
	}
}

// leaveHooks stores n delivered records in the workspace "w", whose hooks wait for a worker that is not running.
func (r *rig) leaveHooks(n int) {
	r.Helper()
	r.runOnce(r.hookedService(new(tally), "w"), nil)
	r.storeDueHooks("w", n)
}

// storeDueHooks stores n delivered records whose hooks are due, with the ids WORKSPACE0, WORKSPACE1 and so on.
func (r *rig) storeDueHooks(workspace string, n int) {
	r.Helper()
	r.must(r.other().UpdateLane(r.Context(), outbox.Lane{Workspace: workspace, Session: "s"}, func(w storage.LaneWriter) error {
		for i := range n {
			entry := Entry{ID: fmt.Sprint(workspace, i), WorkspaceID: workspace, SessionID: "s", Text: "text", Status: StatusPending}
			if err := w.PutDelivered(storage.DeliveredRecord{Entry: entry, At: time.Now()}); err != nil {
				return err
			}
		}
		return nil
	}))
}

// Rules: OUT-7.12
func TestAWorkerWithoutAHookReadsNoWaitingHookAndFinishesThoseBehindThem(t *testing.T) {
	const waiting = 5 * maxHooksPerTick
	bubble(t, func(r *rig) {
		r.leaveHooks(waiting)
		store := &countingStore{remote: newRemote(r.place.Open())}
		defer r.run(r.service(Options{Store: store}))()
		wait(10 * time.Second) // meanwhile it learns the routes
		store.hookRecords.Store(0)

		r.storeDueHooks("v", 1)
		wait(5 * time.Minute)
		if got := store.hookRecords.Load(); got != 1 {
			r.Errorf("in five minutes, the worker has read %d delivered records, want only the new one", got)
		}
		r.wantDueHooks(waiting, "after five minutes")
	})
}

// Rules: OUT-7.12
func TestAWorkerReadsNoHookOfOthersAndRunsItsOwnAtTheNextTick(t *testing.T) {
	for _, pattern := range []string{"v", "v*", "[uv]"} {
		bubble(t, func(r *rig) {
			r.leaveHooks(5 * maxHooksPerTick)
			var hooks tally
			store := &countingStore{remote: newRemote(r.place.Open())}
			own := r.service(Options{Store: store, Routes: []Route{{Workspace: pattern, Deliverer: Deliverer(r.peer.deliver)}}})
			own.SetOnDelivered(hooks.hook)
			defer r.runBy(own, nil)()
			wait(time.Second / 2)

			r.storeDueHooks("v", 1)
			wait(time.Second)
			if runs, records := hooks.of("v0"), store.hookRecords.Load(); runs != 1 || records != 1 {
				r.Errorf("with the route %q, the worker's hook has run %d times, and it has read %d delivered records", pattern, runs, records)
			}
		})
	}
}

package librarytest

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

const clientVariable = "TUNDISH_TEST_CLIENT"

var workers = tundish.Consumer{Subscription: "s", Queue: "q", Workers: 16, Lease: 3 * time.Second, MaxAttempts: 1000, Log: slog.New(slog.DiscardHandler)}

func size(usual, slow int) int {
	if os.Getenv("TUNDISH_SLOW") != "" {
		return slow
	}
	return usual
}

// client publishes and consumes until it is killed. It prints each id with its payload and the
// attempt, which is 0 for a publish. Half of its publishers repeat a failed call, with a dedupe id.
func client(config string) {
	ctx := context.Background()
	box := must(tundish.Open(ctx, tundish.Options{Config: config}))
	for i := range 16 {
		go func() {
			for m, again := (tundish.Message{}), false; ; {
				if !again {
					if m = message("q", `"`+rand.Text()+`"`); i%2 == 0 {
						m.Dedupe = string(m.Payload)
					}
				}
				done, err := box.Publish(ctx, m)
				if again = err != nil && m.Dedupe != ""; err == nil {
					fmt.Fprintln(os.Stdout, done.ID, string(m.Payload), 0)
				} else {
					time.Sleep(50 * time.Millisecond) // leaves the processor to the server that starts
				}
			}
		}()
	}
	panic(box.Consume(ctx, workers, func(_ context.Context, d tundish.Delivery) error {
		_, err := fmt.Fprintln(os.Stdout, d.ID, string(d.Payload), d.Attempt)
		return err
	}))
}

// ledger has what clients were told.
type ledger struct {
	t        *testing.T
	mu       sync.Mutex
	payloads map[int64]string
	attempts map[int64][]int
	refused  map[string]bool // payloads that were reported as not stored
}

func newLedger(t *testing.T) *ledger {
	return &ledger{t: t, payloads: map[int64]string{}, attempts: map[int64][]int{}, refused: map[string]bool{}}
}

func (l *ledger) note(id int64, payload string, attempt int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if id == 0 {
		l.refused[payload] = true
		return
	}
	if before, ok := l.payloads[id]; ok && before != payload || slices.Contains(l.attempts[id], attempt) {
		l.t.Errorf("id %d came as %s in attempt %d, and before as %s in %v", id, payload, attempt, before, l.attempts[id])
	}
	l.payloads[id], l.attempts[id] = payload, append(l.attempts[id], attempt)
}

// start runs a client. progress waits until it has handled a hundred more items.
func (l *ledger) start(config string) (progress, kill func()) {
	cmd := exec.CommandContext(l.t.Context(), must(os.Executable()))
	cmd.Env = append(os.Environ(), clientVariable+"="+config)
	return l.run(cmd, func(attempt int) bool { return attempt > 0 })
}

// run is start for any program. progress waits for a hundred more lines that count.
func (l *ledger) run(cmd *exec.Cmd, counts func(attempt int) bool) (progress, kill func()) {
	cmd.Stderr = os.Stderr
	lines, ended := bufio.NewScanner(must(cmd.StdoutPipe())), make(chan struct{})
	check(cmd.Start())
	var handled atomic.Int64
	go func() {
		defer close(ended)
		for lines.Scan() {
			var id int64
			var payload string
			var attempt int
			must(fmt.Sscan(lines.Text(), &id, &payload, &attempt))
			if l.note(id, payload, attempt); id != 0 && counts(attempt) {
				handled.Add(1)
			}
		}
	}()
	progress = func() {
		for goal := handled.Load() + 100; handled.Load() < goal; {
			select {
			case <-ended:
				l.t.Fatal("a client has ended")
			case <-time.After(5 * time.Millisecond):
			}
		}
	}
	return progress, func() { cmd.Process.Kill(); <-ended; cmd.Wait() }
}

// Rules: LIB-1.4, LIB-2.3
func TestKillsAndCrashesLoseNoAnsweredID(t *testing.T) {
	short.Skip(t)
	t.Run("file", func(t *testing.T) {
		t.Parallel()
		killAndCrash(t, filepath.Join(t.TempDir(), "t.db"), func() error { return nil })
	})
	t.Run("server", func(t *testing.T) {
		t.Parallel()
		server := pgtest.Start(t, pgtest.Settings{})
		killAndCrash(t, server.Address("load"), server.Crash)
	})
}

func killAndCrash(t *testing.T, database string, crash func() error) {
	l, config := newLedger(t), configure(t, database)
	survives, end := l.start(config)
	for round := range size(2, 40) {
		progress, kill := l.start(config)
		progress()
		survives()
		if round%2 == 0 {
			check(crash())
			progress()
		}
		kill()
	}
	end()

	box := open(t, database)
	l.drain(box)
	stored := payloads(t, box, app.List{Queue: "q"})
	for i, payload := range stored { // ids have no gaps
		if id := int64(i + 1); l.payloads[id] != payload || slices.Max(l.attempts[id]) == 0 {
			t.Fatalf("item %d is %s; clients saw %q in the attempts %v", id, payload, l.payloads[id], l.attempts[id])
		}
	}
	slices.Sort(stored)
	equal(t, "distinct stored payloads", len(slices.Compact(stored)), len(l.payloads))
	t.Log(len(stored), "items")
}

// Rules: LIB-1.1
func TestConcurrentCallsHaveOneWinner(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		ctx, box := t.Context(), open(t, database)
		for who := range 4 {
			must(box.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: fmt.Sprint("w", who), Rules: new(inbox.DefaultRules("q"))}))
		}
		var all sync.WaitGroup
		var stored, acked atomic.Int64
		for i := range 400 {
			all.Go(func() {
				done := must(box.Publish(ctx, tundish.Message{Queue: "q", Payload: []byte("1"), Dedupe: fmt.Sprint(i / 4)}))
				if !done.Duplicate {
					stored.Add(1)
				}
				if _, err := box.Ack(ctx, app.Ack{Item: done.ID, Subscriber: fmt.Sprint("w", i%4)}); domain.CodeOf(err) != domain.Claimed {
					check(err)
					acked.Add(1)
				}
			})
		}
		all.Wait()
		equal(t, "stored and acked", []int64{stored.Load(), acked.Load()}, []int64{100, 100})
		equal(t, "not acked", payloads(t, box, app.List{Queue: "q", Unacked: true}), nil)
	})
}

// Rules: LIB-2.6
func TestMemoryStaysFlat(t *testing.T) {
	short.Skip(t)
	onBoth(t, func(t *testing.T, database string) {
		items, box := int64(size(4000, 1_000_000)), open(t, database)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		draft := must(box.Prepare(ctx, message("q", fmt.Sprintf(`"%*s"`, size(1000, 100), ""))))
		for range items / 1000 {
			must(box.PublishAll(ctx, "q", slices.Repeat([]app.Draft{draft}, 1000)))
		}
		var handled atomic.Int64
		heap, begun := make([]uint64, 10), time.Now()
		check(box.Consume(ctx, tundish.Consumer{Subscription: "s", Queue: "q", Workers: 16}, func(context.Context, tundish.Delivery) error {
			n := handled.Add(1)
			if n%(items/10) == 0 {
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				heap[n/(items/10)-1] = m.HeapAlloc
				t.Logf("%d items, %s: %d KiB", n, time.Since(begun).Round(time.Millisecond), m.HeapAlloc>>10)
			}
			if n == items {
				stop()
			}
			return nil
		}))
		if slices.Min(heap[7:]) > slices.Min(heap[:3])+2<<20 {
			t.Errorf("the heap grows: %v", heap)
		}
	})
}

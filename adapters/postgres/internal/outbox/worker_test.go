//go:build unix

package outbox_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
)

// The variables that make a process of this test a worker.
const (
	workerAddress = "TUNDISH_WORKER_ADDRESS"
	workerDir     = "TUNDISH_WORKER_DIR"   // with the receiver's log
	workerFault   = "TUNDISH_WORKER_FAULT" // where it pauses, and why, such as "before kill"
)

// The places of a send in which a worker can pause.
const (
	before = "before" // it has begun, and the receiver has nothing yet
	after  = "after"  // the receiver has stored it
)

// work delivers until it gets SIGTERM.
func work() error {
	store, err := postgres.Open(os.Getenv(workerAddress))
	if err != nil {
		return err
	}
	defer store.Close()
	peer := &receiver{dir: os.Getenv(workerDir), fault: os.Getenv(workerFault)}
	service, err := newService(store, peer)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	return service.Run(ctx, nil, 0)
}

func newService(store *postgres.Store, peer *receiver) (*outbox.Service, error) {
	return outbox.New(outbox.Options{
		Store: store, Routes: []outbox.Route{{Deliverer: peer, Verifier: peer}}, Log: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})),
		Config: outbox.Config{
			LeaseTTL: 2 * time.Second, BookkeepingTimeout: 5 * time.Second, Tick: 50 * time.Millisecond, Workers: 1,
			VerifyDelay: 20 * time.Millisecond, RetryBackoff: 20 * time.Millisecond, MaxTransientFailures: 1000, MaxVerifyAttempts: 1000,
		},
	})
}

// receiver stores what it gets, also twice.
type receiver struct {
	dir   string
	fault string // of the third send; empty for none
	sends atomic.Int64
}

func (*receiver) Kind() string { return "file" }

func (*receiver) PeerID(outbox.Entry, time.Time) string { return "" }

func (r *receiver) Deliver(ctx context.Context, send delivery.Send) error {
	third := r.sends.Add(1) == 3
	if third {
		r.pause(before)
	}
	if err := send.Held(ctx); err != nil {
		return err
	}
	log, err := os.OpenFile(r.log(), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return outbox.Transient(err)
	}
	defer log.Close()
	if _, err := fmt.Fprintln(log, send.Entry.ID); err != nil {
		return outbox.Ambiguous(err)
	}
	if third {
		r.pause(after)
	}
	return nil
}

// pause lets the test do something to this process, which goes on when its mark is gone.
func (r *receiver) pause(place string) {
	if !strings.HasPrefix(r.fault, place) {
		return
	}
	mark := filepath.Join(r.dir, r.fault)
	_ = os.WriteFile(mark, nil, 0o600)
	for exists(mark) {
		<-time.After(5 * time.Millisecond)
	}
}

func exists(path string) bool { _, err := os.Stat(path); return err == nil }

func (r *receiver) Verify(_ context.Context, e outbox.Entry) (outbox.Verdict, error) {
	if slices.Contains(r.got(), e.ID) {
		return outbox.VerdictDelivered, nil
	}
	return outbox.VerdictAbsent, nil
}

func (r *receiver) log() string { return filepath.Join(r.dir, "log") }

// got returns the ids of all prompts that were stored, in order.
func (r *receiver) got() []string {
	text, _ := os.ReadFile(r.log())
	return strings.Fields(string(text))
}

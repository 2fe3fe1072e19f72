package app_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// failing is a writer that takes some bytes and then fails.
type failing struct {
	bytes.Buffer
	room int
}

func (f *failing) Write(p []byte) (int, error) {
	n, _ := f.Buffer.Write(p[:min(f.room, len(p))])
	if n < len(p) {
		return n, errors.New("no room")
	}
	return n, nil
}

// TestOutputThatFailsMarksNothing writes to outputs that fail at once, in
// the middle, and at the flush.
// Rules: PULL-0.1, PULL-12.1
func TestOutputThatFailsMarksNothing(t *testing.T) {
	for _, changes := range []string{"", "share=one", "share=one consume=on_ack", "consume=on_ack", "select=latest limit=1", "select=latest_per_key"} {
		t.Run(changes, func(t *testing.T) {
			h := newHouse(t)
			h.publish("q", `"first"`)
			h.subscribe("s", "w", rules(changes))
			before := h.line("s", "w")
			whole := &failing{room: 1 << 20}
			for _, w := range []interface {
				Write([]byte) (int, error)
			}{&failing{}, &failing{room: 50}, failingFlush{whole}} {
				_, err := h.Pull(context.Background(), app.Pull{Subscription: "s", Subscriber: "w"}, w)
				h.code(err, domain.Output)
				if after := h.line("s", "w"); after != before {
					t.Fatalf("the state changed:\n%+v\n%+v", before, after)
				}
			}
			if got := h.pull("s", "w"); got != whole.String() {
				t.Fatalf("the repeat differs:\n%s\n%s", got, whole.String())
			}
		})
	}
}

type failingFlush struct{ *failing }

func (failingFlush) Flush() error { return errors.New("not flushed") }

// The test counts write transactions.
// Rules: PULL-13.1
func TestEmptyPullStartsNoWriteTransaction(t *testing.T) {
	h := newHouse(t)
	h.publish("q", `{"n":1}`)
	for _, r := range []*inbox.Rules{rules(""), rules("share=one consume=on_ack"), rules("select=latest limit=3"), rules("select=latest_per_key"), rules("filter=.payload.n>1")} {
		name := fmt.Sprintf("s%d", len(r.JSON()))
		h.subscribe(name, "w", r)
		h.pull(name, "w")
		before := h.store.updates.Load()
		h.want(h.pull(name, "w"))
		if n := h.store.updates.Load() - before; n != 0 {
			t.Errorf("%s: %d write transactions", r.JSON(), n)
		}
	}
	before := h.store.updates.Load()
	h.want(h.due("w"))
	if n := h.store.updates.Load() - before; n != 0 {
		t.Errorf("due: %d write transactions", n)
	}
}

// cancelling ends a context as soon as it is written to: the output is out, and
// the time is over before the commit.
type cancelling struct {
	bytes.Buffer
	cancel context.CancelCauseFunc
}

func (c *cancelling) Write(p []byte) (int, error) {
	c.cancel(errors.New("late"))
	return c.Buffer.Write(p)
}

// TestDeadlineBeforeTheCommitMarksNothing prints and then finds the time over.
// Rules: PULL-0.1, PULL-11.1, STO-4.2
func TestDeadlineBeforeTheCommitMarksNothing(t *testing.T) {
	h := newHouse(t)
	h.publish("q", `1`)
	h.subscribe("s", "w", rules(""))
	ctx, cancel := context.WithCancelCause(context.Background())
	w := &cancelling{cancel: cancel}
	_, err := h.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "w"}, w)
	h.code(err, domain.Deadline)
	h.want(w.String(), s(1, 0, 0, 0, 0, 0, 0), "[q#1] 1")
	h.want(h.pull("s", "w"), s(1, 0, 0, 0, 0, 0, 0), "[q#1] 1")

	ended, stop := context.WithTimeout(context.Background(), -time.Second)
	defer stop()
	h.publish("q", `2`)
	_, err = h.Pull(ended, app.Pull{Subscription: "s", Subscriber: "w"}, w)
	h.code(err, domain.Deadline)
}

// lostCommit commits, and then loses the answer and the time.
type lostCommit struct {
	storage.Store
	late func()
}

func (l lostCommit) Update(ctx context.Context, fn func(storage.Writer) error) error {
	if err := l.Store.Update(ctx, fn); err != nil {
		return err
	}
	l.late()
	return &domain.Error{Code: domain.IO, Text: "lost", Err: storage.ErrUnknown}
}

// TestDeadlineInTheCommitDoesNotClaimNothingWasMarked: if the commit may have worked, the error
// does not say that nothing was marked.
// Rules: PULL-11.1
func TestDeadlineInTheCommitDoesNotClaimNothingWasMarked(t *testing.T) {
	h := newHouse(t)
	h.publish("q", `1`)
	h.subscribe("s", "w", rules(""))
	ctx, cancel := context.WithCancel(context.Background())
	h.store.Store = lostCommit{h.store.Store, cancel}
	_, err := h.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "w"}, &bytes.Buffer{})
	if !errors.Is(err, storage.ErrUnknown) {
		t.Errorf("the pull says: %v", err)
	}
}

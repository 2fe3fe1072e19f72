package web

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// A page does not wait for an inbox that takes long to read.
// Rules: WEB-6.1
func TestPageDoesNotWaitForALargeInbox(t *testing.T) {
	r := newRig(t)
	r.subscribe("s", "first-agent", inbox.DefaultRules("q"))
	r.get("/")
	r.page.snapshots.minWait = 0
	read, free := r.page.snapshots.read, make(chan struct{})
	r.page.snapshots.read = func(ctx context.Context) (*snapshot, error) {
		<-free
		return read(ctx)
	}
	r.subscribe("s", "second-agent", inbox.DefaultRules("q"))
	r.clock.at.Add(7)
	if text := r.get("/"); !strings.Contains(text, "first-agent") || strings.Contains(text, "second-agent") || !strings.Contains(text, "What you see is 7 seconds old") {
		t.Error(text)
	}
	close(free)
	r.page.snapshots.wait()
	if text := r.get("/"); !strings.Contains(text, "second-agent") || strings.Contains(text, "seconds old") {
		t.Error(text)
	}
}

// After a start, the first page shows the person's mail before the inbox was read.
// Rules: WEB-6.3
func TestFirstPageShowsMailBeforeTheInboxIsRead(t *testing.T) {
	r := newRig(t)
	r.send("planner", "ann", "May I merge?")
	r.page.snapshots.minWait = 0
	read, free := r.page.snapshots.read, make(chan struct{})
	r.page.snapshots.read = func(ctx context.Context) (*snapshot, error) {
		<-free
		return read(ctx)
	}
	if text := r.get("/"); !strings.Contains(text, "May I merge?") || !strings.Contains(text, "There is much to read here") || strings.Contains(text, `id="agent-ann"`) {
		t.Error(text)
	}
	inOrder(t, r.get("/agent?name=planner"), "still being read", "May I merge?", "/do/send")
	close(free)
	r.page.snapshots.waitUntilFresh(t.Context(), nil)
	if text := r.get("/"); !strings.Contains(text, `id="agent-ann"`) || strings.Contains(text, "There is much to read here") {
		t.Error(text)
	}
}

// Reading a large inbox again and again leaves most of the time to others.
// Rules: WEB-6.1
func TestReadingALargeInboxLeavesTimeToOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s cache[int]
		reads := 0
		s.read = func(context.Context) (*int, error) {
			<-time.After(time.Second)
			reads++
			return &reads, nil
		}
		for begun := time.Now(); time.Since(begun) < time.Minute; <-time.After(1500 * time.Millisecond) {
			page, end := context.WithCancel(t.Context())
			_, _ = s.get(page, pageWait)
			end()
		}
		s.wait()
		if reads < 8 || reads > 14 {
			t.Errorf("%d readings of a second in a minute", reads)
		}
		begun := time.Now()
		if s.waitUntilFresh(t.Context(), nil); time.Since(begun) > 5*time.Second {
			t.Error("it waited for", time.Since(begun))
		}
	})
}

// A page shows an error only as long as there is one, also if a server then takes long.
// Rules: WEB-6.1
func TestPageShowsAnErrorOnlyWhileItLasts(t *testing.T) {
	r := newRig(t)
	r.get("/")
	read, slow := r.page.snapshots.read, make(chan struct{})
	r.page.snapshots.read = func(context.Context) (*snapshot, error) { return nil, errors.New("no server") }
	if status, text, _ := r.ask("GET", "/", ""); status != 500 || !strings.Contains(text, "no server") {
		t.Error(status, text)
	}
	r.page.snapshots.minWait = 0
	r.page.snapshots.read = func(ctx context.Context) (*snapshot, error) {
		<-slow
		return read(ctx)
	}
	time.AfterFunc(2*pageWait, func() { close(slow) })
	r.get("/")
}

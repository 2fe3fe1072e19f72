//go:build unix

package interop_test

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// A worker is killed, and the clock goes back by three hours. Another worker
// takes the lane as if it had not.
// Rules: OUT-5.5
func TestKilledWorkersLaneIsFreedAfterTheClockGoesBack(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.plan("read store kill")
		p.accept(b, "hello")
		p.work(b).died()
		back := time.Now().Add(-3 * time.Hour).Unix()
		p.work(other(b), "--now", strconv.FormatInt(back, 10))
		p.empty(b)
		p.want("hello")
	})
}

// A delivered hook takes longer than its claim of two seconds. Other workers
// look around all the while, and none runs it too.
// Rules: OUT-7.7
func TestSlowHookOfALivingWorkerRunsOnce(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		id := p.accept(b, "hello")
		log := filepath.Join(p.dir, "hooks")
		slow := p.embedded(b, "HOOKED_AT=delivered", "HOOKED_DO=wait")
		if err := slow.Start(); err != nil {
			t.Fatal(err)
		}
		p.until("the hook", func() bool { _, err := os.Stat(log); return err == nil })
		tick := time.NewTicker(100 * time.Millisecond)
		defer tick.Stop()
		for end := time.Now().Add(4 * time.Second); time.Now().Before(end); <-tick.C {
			if r := p.finish(p.embedded(other(b))); r.code != 0 {
				t.Fatalf("%+v", r)
			}
		}
		if text, err := os.ReadFile(log); err != nil || string(text) != id+"\n" {
			t.Errorf("hooks %q, %v", text, err)
		}
		if err := os.Remove(log); err != nil {
			t.Fatal(err)
		}
		if err := slow.Wait(); err != nil {
			t.Error(err)
		}
		p.finish(p.embedded(b))
		if text, err := os.ReadFile(log); err == nil {
			t.Errorf("afterwards it ran again: %q", text)
		}
	})
}

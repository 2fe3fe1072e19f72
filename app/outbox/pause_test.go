package outbox

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// paused is the store and the clock of a worker that stands still for an hour in its first
// renewal.
type paused struct {
	storage.Outbox
	*stepping
	once sync.Once
}

func (p *paused) Elapsed() time.Duration { return p.stepping.Elapsed() + time.Duration(p.ahead.Load()) }

func (p *paused) Renew(ctx context.Context, lease storage.LaneLease, until time.Time) (bool, error) {
	p.once.Do(func() { p.step(time.Hour) })
	return p.Outbox.Renew(ctx, lease, until)
}

// Rules: OUT-5.7
func TestAPausedWorkerRenewsItsLease(t *testing.T) {
	bubble(t, func(r *rig) {
		p := &paused{Outbox: r.other(), stepping: newStepping()}
		s := r.service(Options{Store: p, Clock: p})
		r.accept(s, "s", "text")
		r.peer.answer = func(ctx context.Context, _ Entry) error {
			select {
			case <-ctx.Done():
			case <-time.After(3 * time.Minute):
			}
			return ctx.Err()
		}
		r.once(s, "s")
		if r.left(s) != 0 {
			r.Error("the send was cancelled, although nobody had taken the lane")
		}
	})
}

// However long a renewal has taken, the worker gives up as soon as another may take its lane:
// when the lease has expired, and has not changed for the takeover delay.
// Rules: OUT-5.1
func TestWorkerGivesUpBeforeATakeover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := job{s: &Service{}}
		j.s.config.LeaseTTL = time.Minute
		for slow := time.Duration(0); slow <= time.Minute; slow += time.Second {
			renewed, stale := time.Now().Add(-slow), make(chan time.Time)
			disarm := j.armExpiry(time.Minute-slow, func(error) { stale <- time.Now() })
			if after := (<-stale).Sub(renewed); after != max(time.Minute, slow+j.s.config.TakeoverDelay(j.lease)) {
				t.Errorf("after a renewal of %v it gives up at %v", slow, after)
			}
			disarm()
		}
	})
}

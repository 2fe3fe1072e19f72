package outbox

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// errGoexit is the error for a callback that has ended its goroutine, as t.FailNow does.
var errGoexit = errors.New("it called runtime.Goexit")

// errAbandoned is the error for a callback that is still running StopGrace after its context has
// ended.
var errAbandoned = errors.New("it did not return although its time was over")

// callback identifies one run of the embedding program's code, for logs and errors.
type callback struct {
	name string // such as "the deliverer" or "the ledger"
	lane outbox.Lane
}

// runCallback runs fn, a deliverer, verifier, ledger or hook of the embedding program, and returns
// its error. Fn gets its own goroutine, so that a panic, a runtime.Goexit or a hang cannot stop the
// worker. In these three cases the error is ambiguous.
//
// If fn still runs StopGrace after ctx has ended, runCallback abandons it and returns. Should fn
// return after that, its error is passed to onLateReturn, which may be nil.
func (s *Service) runCallback(ctx context.Context, c callback, fn func() error, onLateReturn func(error)) error {
	result, abandoned := make(chan error), make(chan struct{})
	go func() {
		err := outbox.Ambiguous(errGoexit)
		defer func() {
			if r := recover(); r != nil {
				s.log.Error("a callback panicked", "code", c.name, "panic", r, "stack", string(debug.Stack()))
				err = outbox.Ambiguous(fmt.Errorf("panic: %v", r))
			}
			select {
			case result <- err:
			case <-abandoned:
				s.setAbandoned(&c, false)
				if onLateReturn != nil {
					onLateReturn(err)
				}
			}
		}()
		err = fn()
	}()

	select {
	case err := <-result:
		return err
	case <-ctx.Done():
	}

	grace := time.NewTimer(outbox.StopGrace)
	defer grace.Stop()
	select {
	case err := <-result:
		return err
	case <-grace.C:
	}

	s.setAbandoned(&c, true)
	close(abandoned)
	s.log.Error("a callback still runs after its context ended", "code", c.name, "workspace", c.lane.Workspace, "session", c.lane.Session)
	return outbox.Ambiguous(errAbandoned)
}

// setAbandoned adds a callback to the set of abandoned ones, or removes it once it has returned.
func (s *Service) setAbandoned(c *callback, abandoned bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if abandoned {
		s.abandoned[c] = struct{}{}
	} else {
		delete(s.abandoned, c)
	}
}

// abandonedCallbacksError returns an error that names the abandoned callbacks that are still
// running, or nil if there are none.
func (s *Service) abandonedCallbacksError() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var names []string
	for c := range s.abandoned {
		names = append(names, fmt.Sprintf("%s of workspace %q, session %q", c.name, c.lane.Workspace, c.lane.Session))
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return &domain.Error{
		Code: domain.Deadline, Text: "still running although its time is over: " + strings.Join(names, "; "),
		Remedy: "have it return when its context ends",
	}
}

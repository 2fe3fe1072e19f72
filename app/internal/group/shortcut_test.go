package group

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Rules: LIB-1.1, LIB-1.2, PG-6.6
func TestCallsQueueAgainAfterTheShortcutAndCanBeWithdrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tried, committed []int
		g := &Group[int]{
			ShortcutIsOpen: func() bool { return true },
			Shortcut: func(_ context.Context, requests []int, _ time.Duration) (bool, error) {
				time.Sleep(time.Millisecond)
				tried = append(tried, requests...)
				return requests[0] == 0, nil
			},
			Commit: func(ctx context.Context, take func() []int) (bool, error) {
				select {
				case <-ctx.Done():
					return false, ctx.Err()
				case <-time.After(time.Second): // the wait for the lock
				}
				committed = append(committed, take()...)
				return false, nil
			},
		}
		var all sync.WaitGroup
		for request, patience := range []time.Duration{time.Hour, time.Hour, time.Second / 2, time.Hour} {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), patience)
				defer cancel()
				began := time.Now()
				if err := g.Do(ctx, request, 1, 1); (err != nil) != (request == 2) || time.Since(began) > patience {
					t.Errorf("call %d returned %v after %v", request, err, time.Since(began))
				}
			})
			synctest.Wait()
		}
		all.Wait()
		if slices.Sort(committed); !slices.Equal(tried[:4], []int{0, 1, 2, 3}) || !slices.Equal(committed, []int{1, 3}) {
			t.Errorf("the shortcut got %v, and the commits %v", tried, committed)
		}
	})
}

// lockedGroup has a lock that becomes free after a while. Request 0 needs none.
type lockedGroup struct {
	Group[int]
	byShortcut, byCommit []int
}

func newLockedGroup(lockedFor time.Duration) *lockedGroup {
	g, free := new(lockedGroup), time.Now().Add(lockedFor)
	await := func(ctx context.Context, until time.Time) bool {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(time.Until(until)):
			return true
		}
	}
	g.ShortcutIsOpen = func() bool { return true }
	g.Shortcut = func(ctx context.Context, requests []int, patience time.Duration) (bool, error) {
		if requests[0] == 0 {
			return await(ctx, time.Now().Add(time.Millisecond)), nil
		}
		if end := time.Now().Add(patience); patience > 0 && end.Before(free) {
			await(ctx, end)
			return false, nil
		}
		if !await(ctx, free) {
			return false, nil
		}
		g.byShortcut = append(g.byShortcut, requests...)
		return true, nil
	}
	g.Commit = func(ctx context.Context, take func() []int) (bool, error) {
		if ctx.Err() != nil || !await(ctx, free) {
			return false, ctx.Err()
		}
		g.byCommit = append(g.byCommit, take()...)
		return false, nil
	}
	return g
}

// Rules: LIB-1.2, PG-6.14
func TestCallThatGivesUpLeavesAWaitingShortcutAndTheOthersTryItAgain(t *testing.T) {
	for name, c := range map[string]struct {
		hasDeadline       bool
		givesUp, returns  time.Duration
		stillUsesShortcut bool
	}{
		"a deadline":            {true, 200 * time.Millisecond, 200*time.Millisecond + deadlineMargin, true},
		"an early cancellation": {false, 200 * time.Millisecond, shortcutGrace + answerGrace + time.Millisecond, true},
		"a late cancellation":   {false, 2 * time.Second, 2*time.Second + answerGrace, true},
		"most of the time":      {true, 3 * time.Second, 3*time.Second + deadlineMargin, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, began := newLockedGroup(4*time.Second), time.Now()
			impatient, cancel := context.WithCancel(t.Context())
			if c.hasDeadline {
				impatient, cancel = context.WithTimeout(t.Context(), c.givesUp)
			}
			time.AfterFunc(c.givesUp, cancel)
			var all sync.WaitGroup
			for request, ctx := range []context.Context{t.Context(), t.Context(), impatient, t.Context()} {
				all.Go(func() {
					err := g.Do(ctx, request, 1, 1)
					if took := time.Since(began); (err != nil) != (request == 2) || request == 2 && took != c.returns {
						t.Errorf("%s: call %d returned %v after %v", name, request, err, took)
					}
				})
				synctest.Wait()
			}
			all.Wait()
			stored := map[bool][]int{true: g.byShortcut, false: g.byCommit}[c.stillUsesShortcut]
			if slices.Sort(stored); !slices.Equal(stored, []int{1, 3}) {
				t.Errorf("%s: the shortcut has stored %v, and the commits %v", name, g.byShortcut, g.byCommit)
			}
		})
	}
}

// Rules: LIB-1.2, PG-6.14
func TestDeadlineInterruptsAShortcutWhoseServerIsSilent(t *testing.T) {
	const silence = time.Minute
	for name, c := range map[string]struct{ deadline, returns time.Duration }{
		"an early deadline":              {200 * time.Millisecond, time.Millisecond + shortcutGrace + answerGrace},
		"a late deadline":                {2 * time.Second, 2*time.Second + answerGrace},
		"a deadline that is not reached": {2 * silence, time.Millisecond + silence},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, began := newLockedGroup(0), time.Now()
			answer := g.Shortcut
			g.Shortcut = func(ctx context.Context, requests []int, patience time.Duration) (bool, error) {
				if slices.Contains(requests, 2) { // a silent server does not keep to patience
					select {
					case <-ctx.Done():
						return false, nil
					case <-time.After(silence):
					}
				}
				return answer(ctx, requests, patience)
			}
			impatient, cancel := context.WithTimeout(t.Context(), c.deadline)
			defer cancel()
			givesUp := c.deadline < silence
			var all sync.WaitGroup
			for request, ctx := range []context.Context{t.Context(), t.Context(), impatient, t.Context()} {
				all.Go(func() {
					err := g.Do(ctx, request, 1, 1)
					if took := time.Since(began); (err != nil) != (request == 2 && givesUp) || request > 0 && took != c.returns {
						t.Errorf("%s: call %d returned %v after %v", name, request, err, took)
					}
				})
				synctest.Wait()
			}
			all.Wait()
			want := map[bool][]int{true: {1, 3}, false: {1, 2, 3}}[givesUp]
			if slices.Sort(g.byShortcut); !slices.Equal(g.byShortcut, want) || len(g.byCommit) > 0 {
				t.Errorf("%s: the shortcut has stored %v, and the commits %v", name, g.byShortcut, g.byCommit)
			}
		})
	}
}

// A store limits its search for the outcome of an interrupted commit by the deadline of its context.
// Rules: PG-6.14
func TestShortcutHasTheLastDeadlineOfItsCalls(t *testing.T) {
	for name, c := range map[string]struct {
		timeouts []time.Duration // 0 means none
		want     time.Duration
	}{
		"all have one": {[]time.Duration{2 * time.Second, 3 * time.Second, time.Second}, 3*time.Second + answerGrace},
		"one has none": {[]time.Duration{2 * time.Second, 0, time.Second}, 0},
		"none has one": {[]time.Duration{0, 0}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, began := newLockedGroup(0), time.Now()
			answer := g.Shortcut
			var got time.Duration
			g.Shortcut = func(ctx context.Context, requests []int, patience time.Duration) (bool, error) {
				if deadline, hasDeadline := ctx.Deadline(); hasDeadline {
					got = deadline.Sub(began)
				}
				return answer(ctx, requests, patience)
			}
			var all sync.WaitGroup
			for request, timeout := range append([]time.Duration{0}, c.timeouts...) { // the others queue behind the first
				all.Go(func() {
					ctx := t.Context()
					if timeout > 0 {
						var cancel context.CancelFunc
						ctx, cancel = context.WithTimeout(ctx, timeout)
						defer cancel()
					}
					if err := g.Do(ctx, request, 1, 1); err != nil {
						t.Errorf("%s: call %d: %v", name, request, err)
					}
				})
				synctest.Wait()
			}
			if all.Wait(); got != c.want {
				t.Errorf("%s: the deadline is after %v, want %v", name, got, c.want)
			}
		})
	}
}

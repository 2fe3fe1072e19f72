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
			Shortcut: func(_ context.Context, requests []int) (bool, error) {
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

// Rules: LIB-1.2, PG-6.14
func TestCallThatGivesUpLeavesAWaitingShortcutAndTheOthersTryItAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var stored []int
		lockIsFree := time.Now().Add(4 * time.Second)
		g := &Group[int]{
			ShortcutIsOpen: func() bool { return true },
			Shortcut: func(ctx context.Context, requests []int) (bool, error) {
				wait := time.Until(lockIsFree)
				if requests[0] == 0 {
					wait = time.Millisecond
				}
				select {
				case <-ctx.Done():
					return false, nil
				case <-time.After(wait):
				}
				stored = append(stored, requests...)
				return true, nil
			},
			Commit: func(ctx context.Context, take func() []int) (bool, error) {
				if ctx.Err() == nil {
					t.Errorf("the calls %v did without the shortcut", take())
				}
				return false, ctx.Err()
			},
		}
		var all sync.WaitGroup
		for request, patience := range []time.Duration{time.Hour, time.Hour, 2 * time.Second, time.Hour} {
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
		if slices.Sort(stored); !slices.Equal(stored, []int{0, 1, 3}) {
			t.Errorf("the shortcut has stored %v", stored)
		}
	})
}

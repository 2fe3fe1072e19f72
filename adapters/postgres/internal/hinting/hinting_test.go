package hinting

import (
	"testing"
	"time"
)

// Rules: PG-11.5
func TestPauseGrowsWhileHintsAreWasted(t *testing.T) {
	useful, unheard, hurried := Result{WokeWaiter: true}, Result{}, Result{WokeWaiter: true, IsWriting: true}
	for _, test := range []struct {
		name   string
		before Level
		result Result
		want   time.Duration
	}{
		{"a waiter is woken", freeLevels, useful, 0},
		{"nobody waits for the second time", freeLevels - 1, unheard, 0},
		{"nobody waits for the third time", freeLevels, unheard, 2 * time.Millisecond},
		{"the next write has begun", freeLevels, hurried, 2 * time.Millisecond},
		{"the pause doubles", freeLevels + 1, unheard, 4 * time.Millisecond},
		{"the pause is limited", maxLevel, unheard, MaxPause},
		{"one useful hint shortens the longest pause", Level(maxLevel).After(unheard), useful, 16 * time.Millisecond},
		{"two more end it", Level(maxLevel).After(useful).After(useful), useful, 0},
	} {
		if got := test.before.After(test.result).Pause(); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

// Rules: PG-11.8
func TestHintYieldsUntilTheConnectionIsUnused(t *testing.T) {
	const ms = time.Millisecond
	queuedAt := time.Unix(1000, 0)
	for _, test := range []struct {
		name                       string
		idleSince, roundTrip, want time.Duration
	}{
		{"the publish has just returned the connection", 0, ms, ms},
		{"the connection has long been idle", -50 * ms, ms, -49 * ms},
		{"more calls have followed", 10 * ms, ms, 11 * ms},
		{"the calls do not end", 500 * ms, ms, 25 * ms},
		{"the server is distant", 500 * ms, 10 * ms, 80 * ms},
		{"the server is very distant", 500 * ms, 100 * ms, 200 * ms},
	} {
		if got := YieldUntil(queuedAt, queuedAt.Add(test.idleSince), test.roundTrip).Sub(queuedAt); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

package inbox_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: LIB-18.7
func TestEnqueuePauseGrowsWithTheLag(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct {
		name             string
		lag              int64
		commitTime, want time.Duration
	}{
		{"no lag", 0, ms, 0},
		{"half the rate", 1, ms, ms},
		{"a quarter of the rate", 2, 2 * ms, 6 * ms},
		{"an endless lag", 1000, ms, 31 * ms},
		{"a slow commit", 1, 5 * time.Second, inbox.MaxEnqueuePause},
	} {
		if got := inbox.EnqueuePause(test.lag, test.commitTime); got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

// Rules: LIB-18.7
func TestNumberingLagsOnceAMessageHasSurelyWaitedForASecond(t *testing.T) {
	const now = 1000
	for dueAt, want := range map[int64]int64{math.MaxInt64: 0, now: 0, now - 1: 0, now - 2: 1, now - 60: 59} {
		if got := inbox.NumberingLag(dueAt, now); got != want {
			t.Errorf("due at %d: got %d, want %d", dueAt, got, want)
		}
	}
}

// Rules: LIB-18.4
func TestQuietQueuesAreNumberedTogetherAndBusyOnesAlone(t *testing.T) {
	ones := func(n int) []int64 { return slices.Repeat([]int64{1}, n) }
	for _, test := range []struct {
		name    string
		waiting []int64
		want    [][]int64
	}{
		{"no queue", nil, nil},
		{"a full batch", []int64{1, inbox.MaxRelease - 1, 1}, [][]int64{{1, inbox.MaxRelease - 1}, {1}}},
		{"a backlog", []int64{1, 9000, 2, 3}, [][]int64{{1}, {9000}, {2, 3}}},
		{"many queues", ones(inbox.MaxNumberedTogether + 2), [][]int64{ones(inbox.MaxNumberedTogether), ones(2)}},
	} {
		got := inbox.GroupForNumbering(test.waiting, func(count int64) int64 { return count })
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
	}
}

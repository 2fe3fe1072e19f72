package gitlab_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/gitlabtest"
)

// openOnMain returns a merge request whose branch begins at a green main, after a poll has seen it pass.
func (r *rig) openOnMain() *gitlabtest.MergeRequest {
	r.Pipeline("main", "success", green)
	r.Reset(fix, r.Head("main"))
	r.Push(fix)
	r.Pipeline(fix, "success", green)
	request := r.Open(fix)
	r.look(0)
	return request
}

// Rules: SEE-10.8
func TestAFastForwardIsBlamedOnlyForItsOwnFailure(t *testing.T) {
	for own, want := range map[job]string{red: `"failed":["test"]`, green: `!"failed"`} {
		simulate(t, func(r *rig) {
			r.openOnMain().FastForward()
			r.Pipeline("main", own.Status, own)
			r.Push("main")
			r.Pipeline("main", "failed", red)
			r.look(1, `"base":"main","commit":"`+r.Head(fix), want)
		})
	}
}

// Rules: SEE-10.8
func TestAFastForwardAfterGitLabsOwnRebaseIsWatchedAtTheHead(t *testing.T) {
	simulate(t, func(r *rig) {
		r.openOnMain().State = "merged"
		rebased := r.Push("main")
		r.Pipeline("main", "failed", red)
		r.look(1, `"base":"main","commit":"`+rebased, `"failed":["test"]`)
	})
}

// requestsOfRounds merges a request, lets 25 commits follow with the same pipeline, and counts the requests of some rounds.
func (r *rig) requestsOfRounds(rounds int, status string, jobs ...job) (counts []int) {
	r.openOnMain().Merge()
	r.Pipeline("main", status, jobs...)
	for range 25 {
		r.Push("main")
		r.Pipeline("main", status, jobs...)
	}
	time.Sleep(8 * time.Hour) // on the fake clock, as a laptop does overnight

	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	r.Requests, r.watch.Once = nil, false
	r.watch.RoundEnded = func() {
		if counts, r.Requests = append(counts, len(r.Requests)), nil; len(counts) == rounds {
			cancel()
		}
	}
	r.run(ctx)
	r.Logf("the rounds have made %v requests", counts)
	return counts
}

// Rules: SEE-10.9
func TestABusyBaseCostsFewRequests(t *testing.T) {
	simulate(t, func(r *rig) {
		if counts := r.requestsOfRounds(4, "success", green); slices.Max(counts) > 50 {
			r.Error("a round has used over half of what gitlab.com allows in a minute")
		}
	})
}

// Rules: SEE-10.1
func TestCommitsThatWaitForAManualJobAreNotReadInEachRound(t *testing.T) {
	simulate(t, func(r *rig) {
		counts := r.requestsOfRounds(6, "manual", green, job{Name: "deploy", Status: "manual"}, job{Name: "smoke", Status: "created"})
		if slices.Max(counts[1:]) > 10 {
			r.Error("the commits below the head are read again within five minutes")
		}
		r.watch.Once, r.watch.RoundEnded = true, func() {}
		r.look(0, `"waiting":["deploy"]`)
	})
}

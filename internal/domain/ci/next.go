package ci

import (
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// overdue is after how many seconds a session hears that its checks still run.
const overdue = 3600

// A forge does not say that no further check will start. So the checks must stay as they are for
// one Facts.Quiet, and for this many if something is missing.
const (
	awaitPush   = 2
	AwaitChecks = 5
)

// The gists of closing answers that are no verdict.
const (
	toldNotHead   = "not the head"
	toldMerged    = "merged"
	toldUnwatched = "not watched"
)

// Facts are what a round of the poller knows about the branch of a request.
type Facts struct {
	Quiet int64 // seconds

	Look    *forge.Look // nil if there was none in this round
	Verdict verdict.Verdict
	History History
	Muted   bool // a check has failed too often to wake

	Outage    string // why looks have failed for long, or are refused
	Unwatched string // why there will be no look

	// These are about the session that has asked.
	Leads    bool   // the news of the branch goes to it
	Pushed   string // the commit of its last push of the branch, if that is known
	PushedAt int64
}

// Answer is a mail to the session that has asked.
type Answer struct {
	Text string
	Wake bool
}

// hasNewPush reports whether the session has pushed another commit since it asked. Times
// are rounded, and the push just before an unpushed commit must not pass for a newer one.
func (r Request) hasNewPush(f Facts) bool {
	isLater := f.PushedAt >= r.Asked
	if r.Unpushed && r.LastState == verdict.None {
		isLater = f.PushedAt > r.Asked+1
	}
	return f.Pushed != "" && f.Pushed != r.Commit && isLater
}

// Awaits reports whether the request will bring the verdict of a commit.
func (r Request) Awaits(commit string, f Facts) bool {
	if r.hasNewPush(f) {
		r.Commit = f.Pushed
	}
	return r.Commit == commit && !r.Done
}

// IsOutdated reports whether a request must be renewed before [Request.Next]: the session has
// pushed again, or the closing answer no longer holds. Its last answer is then withdrawn.
func (r Request) IsOutdated(f Facts) bool {
	switch {
	case r.hasNewPush(f):
		return true
	case r.Told == "", r.Told == toldMerged, f.Look == nil, f.Look.Head == "":
		return false
	case f.Look.Head != r.Commit:
		return r.Told != toldNotHead
	}
	return r.Told != gist(f.Verdict)
}

// Renew returns what becomes of an outdated request, and whether it goes on at all. wasRead says
// that its last answer came too late to be withdrawn.
func (r Request) Renew(f Facts, wasRead bool) (next Request, goesOn bool) {
	next = Request{Branch: r.Branch, Commit: r.Commit, Asked: r.Asked, Unpushed: r.Unpushed}
	switch {
	case r.hasNewPush(f):
		next.Commit, next.Unpushed, next.KnowsOutage = f.Pushed, false, r.KnowsOutage
	case wasRead && f.Look.Head != r.Commit: // the push may turn out to be the session's own
		next.Told = toldNotHead
	}
	return next, !(r.Done && wasRead)
}

// Next returns the request after a round, and the answer that is due, or nil. An earlier notice is
// obsolete if there is an answer, or if the request no longer has it in Sent.
func (r Request) Next(f Facts) (Request, *Answer) {
	switch {
	case r.Told != "":
		return r, nil
	case f.Unwatched != "" && r.Merge.Pull != 0: // a merge ends the watch
		r.Told, r.Done = toldMerged, true
		return r, r.merged()
	case f.Unwatched != "":
		r.Told = toldUnwatched
		return r, r.unknown(f.Unwatched)
	case f.Outage != "" && !r.KnowsOutage:
		r.KnowsOutage = true
		return r, r.unreachable(f.Outage)
	case f.Look == nil:
		return r, nil
	}

	r = r.observe(f)
	quietPeriods := (f.Look.Time - r.Since) / max(1, f.Quiet)
	if f.Look.Head != r.Commit {
		return r.nextWithoutHead(f, quietPeriods)
	}
	return r.nextAtHead(f, quietPeriods)
}

// observe notes what a look has found. A time in the future means that the clock was set back.
func (r Request) observe(f Facts) Request {
	found, now := "another head", f.Look.Time
	if f.Look.Head == r.Commit {
		found, r.LastState = fingerprint(f.Look.Checks), f.Verdict.State
	}
	if found != r.Fingerprint || r.Since > now {
		r.Fingerprint, r.Since = found, now
	}
	if r.Started == 0 || r.Started > now {
		r.Started = now
	}
	r.Merge = mergeOf(r.Commit, f.Look.Pulls)
	if r.KnowsOutage {
		r.KnowsOutage, r.Sent = false, Sent{}
	}
	return r
}

func (r Request) nextWithoutHead(f Facts, quietPeriods int64) (Request, *Answer) {
	if r.Merge.Pull != 0 {
		r.Told, r.Done = toldMerged, true
		return r, r.merged()
	}
	if quietPeriods < awaitPush {
		return r, nil
	}
	r.Told = toldNotHead
	return r, r.notHead(f.Look.Head)
}

func (r Request) nextAtHead(f Facts, quietPeriods int64) (Request, *Answer) {
	if !f.Verdict.IsFinished() {
		if r.KnowsOverdue || f.Look.Time-r.Started < overdue {
			return r, nil
		}
		r.KnowsOverdue = true
		return r, r.unfinished(f.Verdict)
	}

	// After a merge, the branch may not be watched for much longer.
	isMerged := r.Merge.Pull != 0
	hasSettled := quietPeriods >= AwaitChecks || quietPeriods >= 1 && !f.Verdict.MayGrow()
	if !isMerged && !hasSettled {
		return r, nil
	}
	r.Told, r.Done = gist(f.Verdict), f.Verdict.LooksClean() || isMerged

	answer := r.finished(f)
	wokenByFailure := f.Leads && f.History.Woke >= r.Asked
	answer.Wake = !wokenByFailure || f.History.WokeFingerprint != r.Fingerprint
	return r, answer
}

// mergeOf returns the merge of a commit. While another pull request from the branch is open, the
// work goes on there, and a merge does not count.
func mergeOf(commit string, pulls []forge.Pull) (merge Merge) {
	for _, pull := range pulls {
		if !pull.Closed {
			return Merge{}
		}
		if pull.Merged && pull.Head == commit {
			merge = Merge{pull.Number, pull.Base}
		}
	}
	return merge
}

// gist returns a text that changes when a verdict that was told no longer holds. A further check
// that succeeds beside a failure does not change it.
func gist(v verdict.Verdict) string {
	sum := fnv.New64a()
	for _, names := range [][]string{v.AllFailed(), v.Waiting, v.Cancelled} {
		_, _ = fmt.Fprintf(sum, "%q", slices.Sorted(slices.Values(names))) // it never fails
	}
	return fmt.Sprintf("%s %x", v.State, sum.Sum64())
}

package ci

import (
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// overdueSeconds is after how many seconds a session hears that its checks still run.
const overdueSeconds = 3600

// A forge does not say that no further check will start. So the checks must stay as they are for
// one Facts.Quiet, and for this many if something is missing.
const (
	periodsAwaitingPush   = 2
	PeriodsAwaitingChecks = 5
)

// The gists of closing answers that are no verdict.
const (
	answeredNotHead   = "not the head"
	answeredMerged    = "merged"
	answeredUnwatched = "not watched"
)

// Facts are what a round of the poller knows about the branch of a request.
type Facts struct {
	QuietSeconds int64 // seconds

	Look    *forge.Look // nil if there was none in this round
	Verdict verdict.Verdict
	History History
	Muted   bool // a check has failed too often to wake

	Outage    string // why looks have failed for long, or are refused
	Unwatched string // why there will be no look

	// These are about the session that has asked.
	ReceivesBranchMail bool   // the news of the branch goes to it
	Pushed             string // the commit of its last push of the branch, if that is known
	PushedAt           int64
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
	case r.AnswerKey == "", r.AnswerKey == answeredMerged, f.Look == nil, f.Look.Head == "":
		return false
	case f.Look.Head != r.Commit:
		return r.AnswerKey != answeredNotHead
	}
	return r.AnswerKey != answerKey(f.Verdict)
}

// Renew returns what becomes of an outdated request, and whether it goes on at all. wasRead says
// that its last answer came too late to be withdrawn.
func (r Request) Renew(f Facts, wasRead bool) (next Request, keep bool) {
	next = Request{Branch: r.Branch, Commit: r.Commit, Asked: r.Asked, Unpushed: r.Unpushed}
	switch {
	case r.hasNewPush(f):
		next.Commit, next.Unpushed, next.OutageReported = f.Pushed, false, r.OutageReported
	case wasRead && f.Look.Head != r.Commit: // the push may turn out to be the session's own
		next.AnswerKey = answeredNotHead
	}
	return next, !(r.Done && wasRead)
}

// Next returns the request after a round, and the answer that is due, or nil. An earlier notice is
// obsolete if there is an answer, or if the request no longer has it in Sent.
func (r Request) Next(f Facts) (Request, *Answer) {
	switch {
	case r.AnswerKey != "":
		return r, nil
	case f.Unwatched != "" && r.Merge.Pull != 0: // a merge ends the watch
		r.AnswerKey, r.Done = answeredMerged, true
		return r, r.mergedAnswer()
	case f.Unwatched != "":
		r.AnswerKey = answeredUnwatched
		return r, r.unknownAnswer(f.Unwatched)
	case f.Outage != "" && !r.OutageReported:
		r.OutageReported = true
		return r, r.unreachableNotice(f.Outage)
	case f.Look == nil:
		return r, nil
	}

	r = r.observe(f)
	quietPeriods := (f.Look.Time - r.Since) / max(1, f.QuietSeconds)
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
	if r.OutageReported {
		r.OutageReported, r.Sent = false, Sent{}
	}
	return r
}

func (r Request) nextWithoutHead(f Facts, quietPeriods int64) (Request, *Answer) {
	if r.Merge.Pull != 0 {
		r.AnswerKey, r.Done = answeredMerged, true
		return r, r.mergedAnswer()
	}
	if quietPeriods < periodsAwaitingPush {
		return r, nil
	}
	r.AnswerKey = answeredNotHead
	return r, r.notHeadAnswer(f.Look.Head)
}

func (r Request) nextAtHead(f Facts, quietPeriods int64) (Request, *Answer) {
	if !f.Verdict.IsFinished() {
		if r.OverdueReported || f.Look.Time-r.Started < overdueSeconds {
			return r, nil
		}
		r.OverdueReported = true
		return r, r.overdueNotice(f.Verdict)
	}

	// After a merge, the branch may not be watched for much longer.
	isMerged := r.Merge.Pull != 0
	hasSettled := quietPeriods >= PeriodsAwaitingChecks || quietPeriods >= 1 && !f.Verdict.MayGrow()
	if !isMerged && !hasSettled {
		return r, nil
	}
	r.AnswerKey, r.Done = answerKey(f.Verdict), f.Verdict.LooksClean() || isMerged

	answer := r.verdictAnswer(f)
	wokenByFailure := f.ReceivesBranchMail && f.History.Woke >= r.Asked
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

// answerKey returns a text that changes when a verdict that was told no longer holds. A further check
// that succeeds beside a failure does not change it.
func answerKey(v verdict.Verdict) string {
	sum := fnv.New64a()
	for _, names := range [][]string{v.AllFailed(), v.Waiting, v.Cancelled} {
		_, _ = fmt.Fprintf(sum, "%q", slices.Sorted(slices.Values(names))) // it never fails
	}
	return fmt.Sprintf("%s %x", v.State, sum.Sum64())
}

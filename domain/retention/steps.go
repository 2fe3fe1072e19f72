package retention

import "github.com/tundish-go/tundish/domain/inbox"

// Step describes a publisher's last removal from a queue, which the publisher remembers until the end of the second in
// which it happened (RET-7). The zero value means that nothing is known.
type Step struct {
	// Left is the number of items that remained in the queue, or 0 if the removal stopped at the maximum number of
	// items that one publish may remove.
	Left int64
	// Through is an id up to which only spared items remained. The next removal starts after this
	// id, so that PostgreSQL need not scan the deleted rows that it has not vacuumed yet.
	Through int64
	// SparedThrough is where the stored [Spared] record ended at the time of the removal. Through is valid only as long
	// as the record still ends there.
	SparedThrough int64
}

// Previous is what a publisher knows from its earlier commits.
type Previous struct {
	Step       Step             // the last removal from the queue in this second
	Remembered inbox.HeldLimits // the queue's remembered limits at that commit
	Recent     bool             // see [RecentlyCommitted]
}

// RecentlyCommitted reports whether a publisher's last commit, at the Unix time last, is at most a minute old. Only
// such a publisher applies the default limit in steps, so a command that publishes once enforces the limit exactly
// (RET-7).
func RecentlyCommitted(last, now int64) bool { return last <= now && now-last <= 60 }

// Schedule decides whether a publish can skip its removal and leave the excess items to a later publish (RET-7). single
// indicates that the publish stores single messages rather than a batch. If postponed is false, the removal runs now
// and resumes where the returned [Step] ended. That Step is zero if the limit must be applied exactly.
func (t Trim) Schedule(single bool, previous Previous) (from Step, postponed bool) {
	onlyDefault := t.Limits.InSteps && len(t.Remembered) == 0 && len(previous.Remembered) == 0
	if !single || !previous.Recent || !onlyDefault {
		return Step{}, false
	}
	return previous.Step, len(t.Outdated) == 0 && t.Count <= Ceiling(previous.Step.Left)
}

// Ceiling returns how many items a queue may have before the next removal, when the default limit
// is applied in steps. The queue may grow by 2% of the limit between two removals (RET-7). left is
// the [Step.Left] of the last removal.
func Ceiling(left int64) int64 {
	limit := inbox.DefaultRetention().MaxItems
	return max(limit, left) + limit/50
}

// ResumeAfter returns the id after which the next removal searches for the oldest items.
func (s Step) ResumeAfter(spared Spared) int64 {
	if s.SparedThrough == spared.Through {
		return max(spared.Through, s.Through)
	}
	return spared.Through
}

// NextStep returns the [Step] that records the removal r. The after argument is the id after which the removal began.
// spared is the updated record, which must already include r.Spared.
func (t Trim) NextStep(after int64, r Removal, spared Spared) Step {
	next := Step{Through: max(after, r.Through), SparedThrough: spared.Through}
	if !r.Capped {
		next.Left = t.Count + int64(len(t.Outdated)-len(r.Items))
	}
	return next
}

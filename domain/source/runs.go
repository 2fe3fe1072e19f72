package source

// The limits that apply to runs (SRC-4, SRC-5, SRC-6).
const (
	// StuckAfter is how long a run may last before it is considered stuck.
	StuckAfter = 120
	// SlowedPause is the delay between runs once a command has reported new events in NoisyRuns consecutive runs.
	SlowedPause = 15 * 60
	NoisyRuns   = 10

	maxRetryPause = 5 * 60
	failingRuns   = 3
	overdueAfter  = 10 // a working waiter has started a due source by then
	stalledAfter  = 30 // also on a busy machine
)

// Runs is one machine's record of a source's runs. A source that has never run is due.
type Runs struct {
	Name, To string
	Digest   string // digest of the entry that ran
	CutLine  int    // see Source

	Began      int64 // when the last run began; 0 if there was none
	BeganAwake int64 // like Began, but on a clock that stops while the machine sleeps
	IsRunning  bool  // that run has not recorded its end
	Due        int64 // when the next run may begin

	Listed   int64  // the number of events listed by the last successful run
	NewsRuns int64  // consecutive successful runs with new events; 0 unless the entry could flood its recipient
	Failures int64  // consecutive failed runs
	Error    string // why the last run failed, as one line; empty after a success
}

// IsDue reports whether a run should begin. A run is also due if the clock was set back, because the source might
// otherwise wait for days.
func (r Runs) IsDue(now int64) bool { return !r.IsStopped() && (now >= r.Due || now < r.Began) }

// IsStopped reports whether the source must not run, because its request was cut short and would be sent incomplete
// (SRC-1.4).
func (r Runs) IsStopped() bool { return r.CutLine != 0 }

// IsOverdue reports whether a run has been due for so long that nothing appears to be starting it.
func (r Runs) IsOverdue(now int64) bool { return !r.IsStopped() && now >= r.Due+overdueAfter }

// IsFailing reports whether the user must be notified of the failures.
func (r Runs) IsFailing() bool { return r.Failures >= failingRuns }

// IsSlowed reports whether the source runs less often than its entry specifies.
func (r Runs) IsSlowed() bool { return r.NewsRuns >= NoisyRuns }

// Recipient describes what one machine knows about the sessions that read a source's mail.
type Recipient uint8

// The values of Recipient.
const (
	Unknown Recipient = iota // no session has the recipient's name or role
	Closed
	Open    // a session is open and idle
	Working // a session is in a turn, so its next hook starts any due runs
)

// HasSession reports whether one of the sessions is open.
func (r Recipient) HasSession() bool { return r == Open || r == Working }

// IsStalled reports whether a due source is not being started, and the delay cannot be explained by its entry or by a
// closed or busy session. savedAt is when sources.yml was last saved, since saving it may have made the source due
// (SRC-6.3).
func (r Runs) IsStalled(to Recipient, savedAt, now int64) bool {
	if r.IsRunning || r.IsStopped() || to == Closed || to == Working {
		return false
	}
	wasJustSaved := savedAt <= now && now < savedAt+stalledAfter
	mayStartSoon := to == Open && wasJustSaved
	return now >= r.Due+stalledAfter && !mayStartSoon
}

// Action is the step that the keeper process takes for a source.
type Action uint8

// The values of Action.
const (
	Wait  Action = iota
	Start        // start a run
	Kill         // kill the process of the last run
)

// ActionWhenDue decides what to do about a source that is due. hasProcess indicates that a process holds the source's
// lock, and age is how long the machine has been awake since the last run began.
func (r Runs) ActionWhenDue(hasProcess bool, age int64) Action {
	switch {
	case !hasProcess:
		return Start
	case r.IsRunning && age >= StuckAfter:
		return Kill
	}
	return Wait
}

// WithoutProcess returns the updated record for a source whose lock is not held by any other process. In that case, a
// run that has not recorded its end must have been killed.
func (r Runs) WithoutProcess() Runs {
	if r.IsRunning {
		r.IsRunning, r.Failures, r.Error = false, r.Failures+1, "the run was killed, or was stuck for two minutes"
	}
	return r
}

// Begin returns the updated record for a run that is starting. It schedules a retry in advance, in case the run is
// killed.
func (r Runs) Begin(s Source, now, awake int64) Runs {
	r = r.WithoutProcess()
	r.IsRunning, r.Began, r.BeganAwake, r.Due = true, now, awake, now+s.retryPause()
	return r
}

func (s Source) retryPause() int64 { return min(s.Every, maxRetryPause) }

// Outcome describes how a run ended.
type Outcome struct {
	Error     string // empty after a success
	Listed    int64
	HasSent   bool
	IsBacklog bool  // see Plan
	UntilTick int64 // the time until a timer's next tick
}

// End returns the updated record after a run of s has ended.
func (r Runs) End(s Source, o Outcome, now int64) Runs {
	r.IsRunning = false
	if wasEdited := r.Digest != s.Digest(); wasEdited {
		return r
	}
	if r.Error = o.Error; o.Error != "" {
		r.Failures, r.Due = r.Failures+1, now+s.retryPause()
		return r
	}

	r.Failures, r.Listed = 0, o.Listed
	if mayFlood := !s.IsTimer() && s.Every < SlowedPause; !mayFlood || !o.HasSent {
		r.NewsRuns = 0
	} else if !o.IsBacklog {
		r.NewsRuns++
	}
	switch {
	case s.IsTimer():
		r.Due = now + min(o.UntilTick, s.Every)
	case r.IsSlowed():
		r.Due = now + SlowedPause
	default:
		r.Due = now + s.Every
	}
	return r
}

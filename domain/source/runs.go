package source

// The limits by which runs are judged (SRC-4, SRC-5, SRC-6).
const (
	// StuckAfter is how long a run may last.
	StuckAfter = 120
	// SlowedPause is the pause of a command that has had news in NoisyRuns runs in a row.
	SlowedPause = 15 * 60
	NoisyRuns   = 10

	maxRetryPause = 5 * 60
	failingRuns   = 3
	overdueAfter  = 10 // a working waiter has started a due source by then
	stalledAfter  = 30 // also on a busy machine
)

// Runs is what one machine knows about the runs of a source. A source that has never run is due.
type Runs struct {
	Name, To string
	Digest   string // of the entry that has run
	CutLine  int    // see Source

	Began      int64 // when the last run began; 0 if there was none
	BeganAwake int64 // the same, by a clock that stops while the machine sleeps
	IsRunning  bool  // that run has recorded no end
	Due        int64 // when the next run may begin

	Listed   int64  // the events of the last successful run
	NewsRuns int64  // the successful runs in a row that had news, if the entry would repeat them too often
	Failures int64  // the failed runs in a row
	Error    string // why the last run has failed, on one line; empty if it has not
}

// IsDue reports whether a run should begin. It should if the clock was set back, or else it might wait for days.
func (r Runs) IsDue(now int64) bool { return !r.IsStopped() && (now >= r.Due || now < r.Began) }

// IsStopped reports whether the source must not run, because it would send only a part of its request (SRC-1.4).
func (r Runs) IsStopped() bool { return r.CutLine != 0 }

// IsOverdue reports whether a run has been due for so long that nobody seems to start it.
func (r Runs) IsOverdue(now int64) bool { return !r.IsStopped() && now >= r.Due+overdueAfter }

// IsFailing reports whether the user must be told of the failures.
func (r Runs) IsFailing() bool { return r.Failures >= failingRuns }

// IsSlowed reports whether the source runs less often than its entry says.
func (r Runs) IsSlowed() bool { return r.NewsRuns >= NoisyRuns }

// Recipient says what one machine knows about the sessions that read a source's mail.
type Recipient uint8

// The values of Recipient.
const (
	Unknown Recipient = iota // no session has its name or role
	Closed
	Open    // and idle
	Working // in a turn, so its next hook starts what is due
)

// HasSession reports whether one of the sessions is open.
func (r Recipient) HasSession() bool { return r == Open || r == Working }

// IsStalled reports whether nothing starts a source, for another reason than its entry, or a closed or busy session.
// savedAt is when sources.yml was last saved, which may have made the source due (SRC-6.3).
func (r Runs) IsStalled(to Recipient, savedAt, now int64) bool {
	if r.IsRunning || r.IsStopped() || to == Closed || to == Working {
		return false
	}
	wasJustSaved := savedAt <= now && now < savedAt+stalledAfter
	mayStartSoon := to == Open && wasJustSaved
	return now >= r.Due+stalledAfter && !mayStartSoon
}

// Action is what the keeper does about a source.
type Action uint8

// The values of Action.
const (
	Wait  Action = iota
	Start        // start a run
	Kill         // kill the process of the last run
)

// ActionWhenDue decides about a source that is due. hasProcess says that a process holds the source's lock, and
// age is for how long the machine has been awake since the last run began.
func (r Runs) ActionWhenDue(hasProcess bool, age int64) Action {
	switch {
	case !hasProcess:
		return Start
	case r.IsRunning && age >= StuckAfter:
		return Kill
	}
	return Wait
}

// WithoutProcess returns the record for a source whose lock nobody else holds. A run that has recorded no end
// was killed then.
func (r Runs) WithoutProcess() Runs {
	if r.IsRunning {
		r.IsRunning, r.Failures, r.Error = false, r.Failures+1, "the run was killed, or was stuck for two minutes"
	}
	return r
}

// Begin returns the record of a run that begins. In case it is killed, it is already due for a retry.
func (r Runs) Begin(s Source, now, awake int64) Runs {
	r = r.WithoutProcess()
	r.IsRunning, r.Began, r.BeganAwake, r.Due = true, now, awake, now+s.retryPause()
	return r
}

func (s Source) retryPause() int64 { return min(s.Every, maxRetryPause) }

// Outcome says how a run has ended.
type Outcome struct {
	Error     string // empty after a success
	Listed    int64
	HasSent   bool
	IsBacklog bool  // see Plan
	UntilTick int64 // the time until a timer's next tick
}

// End returns the record of a run of s that has ended.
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

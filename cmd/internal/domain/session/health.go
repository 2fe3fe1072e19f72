package session

import "time"

// The limits by which the waiter, the poller and the notifier are judged (HEAL-1, HEAL-2).
const (
	// BeatInterval is how often a background process records its [Progress].
	BeatInterval = 10 * time.Second
	// StuckAfter is how long a background process may record no progress.
	StuckAfter = time.Minute
	// MaxFailedStarts is after how many starts in a row that did not last the user is told.
	MaxFailedStarts = 3

	lastingError = 20 * time.Second // how long the work of a process must fail before that is recorded
	settleTime   = time.Minute      // how long a process must run for its start to count as successful
	firstBackoff = 10 * time.Second // the wait before a second start, which doubles with each further one
	maxBackoff   = 5 * time.Minute
)

// Instant is a reading of two clocks, in seconds.
type Instant struct {
	Unix  int64 `json:"unix"`
	Awake int64 `json:"awake"` // by a clock that stops while the machine sleeps; 0 if it is unknown
}

// Progress is what a background process has last recorded about itself. Its zero value means that nothing is recorded.
type Progress struct {
	At    Instant `json:"at"`
	Error string  `json:"error,omitempty"` // why its work keeps failing
}

// SilenceAt returns for how long the process has recorded nothing. Time counts only if it has passed on
// both clocks, so neither sleep nor a change of the time makes a process look stuck.
func (p Progress) SilenceAt(now Instant) time.Duration {
	if p.At.Unix == 0 {
		return 0
	}
	silence := (time.Duration(now.Unix-p.At.Unix) * time.Second).Abs()
	if p.At.Awake == 0 {
		return silence
	}
	return min(silence, (time.Duration(now.Awake-p.At.Awake) * time.Second).Abs())
}

// Health is what can be observed of a background process. The zero value means that none runs.
type Health struct {
	PID      int           // -1 if it is in another container
	Silence  time.Duration // since it last recorded progress, even if it has ended
	Error    string        // see Progress
	Outdated bool          // an older program runs it
	Retired  bool          // it still works, but asks for a successor with the environment of an open session
}

// IsStuck reports whether a process runs, but has made no progress for [StuckAfter].
func (h Health) IsStuck() bool { return h.PID != 0 && h.Silence >= StuckAfter }

// NeedsStart reports whether a new process should take the place of this one. hasEnvironment says that
// the caller has the environment of an open session, which a retired process lacks.
func (h Health) NeedsStart(hasEnvironment bool) bool {
	return h.PID == 0 || h.IsStuck() || h.Outdated || h.Retired && hasEnvironment
}

// Starts describes the recent attempts to start a background process. The zero value means that there
// was none, or that the last process has ended on purpose.
type Starts struct {
	IsStarted bool          // the last process has not ended on purpose
	Count     int           // the starts since a process last ran for long enough
	Since     time.Duration // the time since the last start
	LastWords string        // the first line that the last process wrote to standard error
}

// recentCount is Count, unless all attempts have long stopped.
func (s Starts) recentCount() int {
	if s.Since > 3*maxBackoff {
		return 0
	}
	return s.Count
}

// Next decides whether to start a process now, and returns the new Count. A prompt always starts it,
// because the user may have removed the cause of its failures. Others wait longer after each start.
func (s Starts) Next(byPrompt bool) (count int, ok bool) {
	count = s.recentCount()
	if byPrompt {
		return max(count, 1), true
	}
	backoff := firstBackoff
	for i := 1; i < count && backoff < maxBackoff; i++ {
		backoff *= 2
	}
	return count + 1, !s.IsStarted || s.Since >= min(backoff, maxBackoff)
}

// KeepFailing reports whether so many starts have not lasted that the user must be told. A process that
// runs now has not failed yet.
func (s Starts) KeepFailing(h Health) bool {
	failed := s.recentCount()
	if h.PID != 0 && !h.IsStuck() {
		failed--
	}
	return failed >= MaxFailedStarts && !h.Outdated
}

// Pulse tells a background process when to record its progress, and what. Its zero value is ready to
// use.
type Pulse struct {
	began, lastBeat, failingSince time.Time
	failure                       string
}

// NoteResult must be called after each piece of the process's work, with its error or nil.
func (p *Pulse) NoteResult(now time.Time, err error) {
	switch {
	case err == nil && p.failure != "":
		p.failingSince, p.failure = time.Time{}, ""
		p.Hurry()
	case err == nil:
		p.failingSince = time.Time{}
	case p.failingSince.IsZero():
		p.failingSince = now
	case now.Sub(p.failingSince) >= lastingError:
		p.failure = err.Error()
	}
}

// IsFailing reports whether the work has failed for so long that the next beat records its error.
func (p *Pulse) IsFailing() bool { return p.failure != "" }

// Hurry makes the next beat due at once.
func (p *Pulse) Hurry() { p.lastBeat = time.Time{} }

// Beat is the result of [Pulse.Beat].
type Beat struct {
	Error      string // see Progress
	HasSettled bool   // the process has run for long enough to end the count of its starts
}

// Beat reports whether the process must record its progress now, and what.
func (p *Pulse) Beat(now time.Time) (_ Beat, isDue bool) {
	if p.began.IsZero() {
		p.began = now
	}
	if isDue = now.Sub(p.lastBeat) >= BeatInterval; isDue {
		p.lastBeat = now
	}
	return Beat{Error: p.failure, HasSettled: now.Sub(p.began) >= settleTime}, isDue
}

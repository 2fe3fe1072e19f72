package monitor

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// statInterval is the length of a tick, the time between two stats of the files.
const statInterval = 100 * time.Millisecond

// maxTicksBetweenProbes limits the backoff of Next. While the database is written to continuously,
// Next returns once in this many ticks.
const maxTicksBetweenProbes = 4

// Poll is an alternative to Events for when many processes wait for one database. It polls the sizes
// and times of the files, so writes do not become slower with the number of waiting processes.
//
// With an alarm, it sleeps instead of polling while the files stay unchanged. Only the first write
// after a quiet period then has to wake the process (WAKE-2.3).
type Poll struct {
	path          string
	alarm         alarm          // nil for none
	seen          [2]fs.FileInfo // the last stats of the database and its log; nil for a missing file
	changePending bool           // the files have changed since Next last returned
	repeatPending bool           // Next last returned for a change, so one more probe is due
	minTicks      int            // the least number of ticks before Next returns for a change
}

// NewPoll begins to monitor the database at path, which need not exist yet. It uses no
// notifications of the system.
func NewPoll(path string) *Poll { return &Poll{path: path, minTicks: 1} }

// NewSleepingPoll is NewPoll with an alarm, if the system has one. On macOS and BSD the alarm keeps
// the database's files open, and closing them drops the process's locks on them. So close the store
// before the Poll.
func NewSleepingPoll(path string) *Poll {
	p := NewPoll(path)
	p.alarm = newAlarm(path)
	return p
}

// Close ends the monitor.
func (p *Poll) Close() error {
	if p.alarm == nil {
		return nil
	}
	return p.alarm.close()
}

// Next blocks until the caller should probe the database. That is after a change; once more a
// moment later, because SQLite writes its log before the changes become visible; and every two
// seconds in any case. With soon, it acts as if there had just been a write. If ctx ends first, the
// error is its cause.
func (p *Poll) Next(ctx context.Context, soon bool) error {
	file := p.path
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target // SQLite's log is next to the file itself
	}
	deadline := time.Now().Add(maxInterval)
	for ticks := 1; ; ticks++ {
		if !soon && p.tryArmAlarm(file) {
			written, err := p.sleep(ctx, file, time.Until(deadline))
			if err != nil {
				return err
			}
			if written { // probe at once; the probe for the change and its repeat still follow
				p.changePending, p.minTicks = true, 1
				return nil
			}
		}

		if left := time.Until(deadline); left > 0 {
			if err := sleepFor(ctx, min(statInterval, left)); err != nil {
				return err
			}
			p.changePending = p.statFiles(file) || p.changePending
		}
		probeWanted := p.changePending || p.repeatPending || soon
		switch {
		case !time.Now().Before(deadline):
			p.minTicks = 1
		case ticks >= p.minTicks && probeWanted:
			p.minTicks = min(2*p.minTicks, maxTicksBetweenProbes)
		default:
			continue
		}
		p.repeatPending = p.changePending
		p.changePending = false
		return nil
	}
}

// tryArmAlarm sets the alarm, unless a probe is pending. It reports whether Next may sleep, because
// the alarm will ring at the next write.
func (p *Poll) tryArmAlarm(file string) bool {
	if p.alarm == nil || p.changePending || p.repeatPending {
		return false
	}
	if armed := p.alarm.set(file); !armed {
		return false
	}
	p.changePending = p.statFiles(file) // catches a write just before the alarm was set
	return !p.changePending
}

// sleep waits for the alarm, for at most limit, and reports whether the database has changed. The
// alarm may also ring for another file in the folder.
func (p *Poll) sleep(ctx context.Context, file string, limit time.Duration) (written bool, err error) {
	before := p.seen
	if p.alarm.wait(ctx, limit) {
		err = sleepFor(ctx, burstDelay)
		return p.statFiles(file), err
	}
	if ctx.Err() != nil || !p.statFiles(file) {
		return false, context.Cause(ctx)
	}

	// The files have changed, but the alarm has not rung. If the write has only just happened, the
	// alarm will ring in a moment. Otherwise this folder does not report writes, as when it is
	// shared with another system.
	if writtenInPlace(before, p.seen) && !p.alarm.wait(ctx, statInterval) {
		p.alarm = disabledAlarm{p.alarm}
	}
	return true, context.Cause(ctx)
}

// sleepFor waits for the duration. If ctx ends first, the error is its cause.
func sleepFor(ctx context.Context, duration time.Duration) error {
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timer.C:
		return nil
	}
}

// statFiles updates p.seen, and reports whether the database or its log was written to or replaced
// since the last call.
func (p *Poll) statFiles(file string) bool {
	before, changed := p.seen, false
	for i, path := range []string{file, file + "-wal"} {
		p.seen[i], _ = os.Stat(path) // nil if it is missing
		bothMissing := before[i] == nil && p.seen[i] == nil
		unchanged := os.SameFile(before[i], p.seen[i]) && sameSizeAndTime(before[i], p.seen[i])
		changed = changed || !bothMissing && !unchanged
	}
	return changed
}

// writtenInPlace reports whether one of the files has changed without being replaced.
func writtenInPlace(before, now [2]fs.FileInfo) bool {
	for i := range now {
		if os.SameFile(before[i], now[i]) && !sameSizeAndTime(before[i], now[i]) {
			return true
		}
	}
	return false
}

func sameSizeAndTime(a, b fs.FileInfo) bool {
	return a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

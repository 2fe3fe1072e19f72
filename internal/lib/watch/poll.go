package watch

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// tick is the time between two checks of the files.
const tick = 100 * time.Millisecond

// longest is the number of ticks between two looks at a database that is written to all
// the time.
const longest = 4

// Poll does what a Watch does, for many processes that wait for one database. It checks the
// times of the files, so writes do not become slower with the number of those processes.
//
// With an alarm, it sleeps while the files stay as they are. Only the first write after a pause
// then wakes the process (WAKE-2.3).
type Poll struct {
	path  string
	alarm alarm          // nil for none
	seen  [2]fs.FileInfo // of the database and its log; nil for none
	fresh bool           // they have changed since the last look
	again bool           // they had changed before the last look
	pause int            // the least ticks between two looks
}

// NewPoll begins to watch the database at path, which need not exist yet. It uses no
// notifications of the system.
func NewPoll(path string) *Poll { return &Poll{path: path, pause: 1} }

// NewSleepingPoll is NewPoll with an alarm, if the system has one. On macOS and BSD, the alarm
// keeps the files of the database open. Close the store first, or it loses its locks.
func NewSleepingPoll(path string) *Poll {
	p := NewPoll(path)
	p.alarm = newAlarm(path)
	return p
}

// Close ends the watch.
func (p *Poll) Close() error {
	if p.alarm == nil {
		return nil
	}
	return p.alarm.close()
}

// Next returns when it is time to look at the database: after a change, once more a
// moment later, because the log is written before its changes can be seen, and from time
// to time in any case. soon asks for a look as after a write. If ctx ends first, the
// error is its cause.
func (p *Poll) Next(ctx context.Context, soon bool) error {
	file := p.path
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target // SQLite's log is next to the file itself
	}
	deadline := time.Now().Add(slow)
	for ticks := 1; ; ticks++ {
		if !soon && p.maySleep(file) {
			written, err := p.sleep(ctx, file, time.Until(deadline))
			if err != nil {
				return err
			}
			if written { // this look is early, so the two usual ones still follow
				p.fresh, p.pause = true, 1
				return nil
			}
		}

		if left := time.Until(deadline); left > 0 {
			if err := pause(ctx, min(tick, left)); err != nil {
				return err
			}
			p.fresh = p.changed(file) || p.fresh
		}
		switch {
		case !time.Now().Before(deadline):
			p.pause = 1
		case ticks >= p.pause && (p.fresh || p.again || soon):
			p.pause = min(2*p.pause, longest)
		default:
			continue
		}
		p.fresh, p.again = false, p.fresh
		return nil
	}
}

// maySleep sets the alarm, unless a look is owed. It reports whether the alarm will ring at the
// next write.
func (p *Poll) maySleep(file string) bool {
	if p.alarm == nil || p.fresh || p.again || !p.alarm.set(file) {
		return false
	}
	p.fresh = p.changed(file) // before the alarm was set
	return !p.fresh
}

// sleep waits for the alarm, for at most limit, and reports whether the database has changed. The
// alarm may also ring for another file in the folder.
func (p *Poll) sleep(ctx context.Context, file string, limit time.Duration) (written bool, err error) {
	before := p.seen
	if p.alarm.wait(ctx, limit) {
		err = pause(ctx, burst)
		return p.changed(file), err
	}
	if ctx.Err() != nil || !p.changed(file) {
		return false, context.Cause(ctx)
	}

	// The alarm is late if the write has just happened. Otherwise this folder reports no writes,
	// as when another system shares it.
	if writtenInPlace(before, p.seen) && !p.alarm.wait(ctx, tick) {
		p.alarm = deaf{p.alarm}
	}
	return true, context.Cause(ctx)
}

// pause waits for some time. If ctx ends first, the error is its cause.
func pause(ctx context.Context, duration time.Duration) error {
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timer.C:
		return nil
	}
}

// changed reports whether the database or its log was written to or replaced.
func (p *Poll) changed(file string) bool {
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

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

// Poll does what a Watch does, for many processes that wait for one database. It checks
// the times of the files. So a write wakes no process, and does not become slower with
// their number.
type Poll struct {
	path  string
	seen  [2]fs.FileInfo // of the database and its log; nil for none
	fresh bool           // they have changed since the last look
	again bool           // they had changed before the last look
	pause int            // the least ticks between two looks
}

// NewPoll begins to watch the database at path, which need not exist yet.
func NewPoll(path string) *Poll { return &Poll{path: path, pause: 1} }

// Close ends the watch.
func (p *Poll) Close() error { return nil }

// Next returns when it is time to look at the database: after a change, once more a
// moment later, because the log is written before its changes can be seen, and from time
// to time in any case. soon asks for a look as after a write. If ctx ends first, the
// error is its cause.
func (p *Poll) Next(ctx context.Context, soon bool) error {
	file := p.path
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target // SQLite's log is next to the file itself
	}
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for ticks := 1; ; ticks++ {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-ticker.C:
		}
		p.fresh = p.changed(file) || p.fresh
		switch {
		case ticks >= int(slow/tick):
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

// changed reports whether the database or its log was written to or replaced.
func (p *Poll) changed(file string) bool {
	var now [2]fs.FileInfo
	for i, path := range []string{file, file + "-wal"} {
		if info, err := os.Stat(path); err == nil {
			now[i] = info
		}
	}
	before := p.seen
	p.seen = now
	for i := range now {
		if (now[i] == nil) != (before[i] == nil) ||
			now[i] != nil && (now[i].Size() != before[i].Size() || !now[i].ModTime().Equal(before[i].ModTime()) || !os.SameFile(now[i], before[i])) {
			return true
		}
	}
	return false
}

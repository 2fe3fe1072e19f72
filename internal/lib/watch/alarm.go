package watch

import (
	"context"
	"time"
)

// alarm wakes a sleeping process at the next change in the folder of a database. It may also ring
// spuriously.
type alarm interface {
	// set arms the alarm for the next change, and reports false if the system cannot do that. File
	// is the path of the database, with links resolved.
	set(file string) bool
	// wait blocks until the alarm rings, and then returns true. It returns false if limit passes or
	// ctx ends first.
	wait(ctx context.Context, limit time.Duration) bool
	close() error
}

// disabledAlarm wraps an alarm that has missed a write, so that it is never set again. The alarm
// stays open as long as its Poll, for the reason given at NewSleepingPoll.
type disabledAlarm struct{ alarm }

func (disabledAlarm) set(string) bool { return false }

// watchAlarm implements alarm with a Watch, for systems other than Linux.
type watchAlarm struct{ watch *Watch }

func newWatchAlarm(path string) watchAlarm {
	return watchAlarm{New(path, func(error) {})} // if notifications stop, set returns false
}

func (a watchAlarm) set(string) bool {
	for len(a.watch.events()) > 0 { // Windows queues the events since the last wait
		a.watch.handleEvent(<-a.watch.events())
	}
	a.watch.watchFolder()
	return a.watch.notify != nil && a.watch.folder != ""
}

func (a watchAlarm) wait(ctx context.Context, limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return false
		case <-timer.C:
			return false
		case err := <-a.watch.errors(): // such as that some notifications were lost
			return err != nil
		case event := <-a.watch.events():
			if a.watch.handleEvent(event) {
				return true
			}
		}
	}
}

func (a watchAlarm) close() error { return a.watch.Close() }

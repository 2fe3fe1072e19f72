package watch

import (
	"context"
	"time"
)

// alarm tells a sleeping process of the next change in the folder of a database. It may also ring
// without a reason.
type alarm interface {
	// set makes the alarm ring at the next change, and reports false if the system cannot do that.
	// file is the path of the database, without links.
	set(file string) bool
	// wait reports whether the alarm has rung before limit was over or ctx has ended.
	wait(ctx context.Context, limit time.Duration) bool
	close() error
}

// disabledAlarm is an alarm that has missed a write. It is never set again, but stays open as long as its
// Poll: see NewSleepingPoll.
type disabledAlarm struct{ alarm }

func (disabledAlarm) set(string) bool { return false }

// watchAlarm is an alarm for all systems that a Watch supports.
type watchAlarm struct{ watch *Watch }

func newWatchAlarm(path string) watchAlarm {
	return watchAlarm{New(path, func(error) {})} // set reports the loss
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

package monitor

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

// eventAlarm implements alarm with Events, for systems other than Linux.
type eventAlarm struct{ monitor *Events }

func newEventAlarm(path string) eventAlarm {
	return eventAlarm{NewEvents(path, func(error) {})} // if notifications stop, set returns false
}

func (a eventAlarm) set(string) bool {
	for len(a.monitor.events()) > 0 { // Windows queues the events since the last wait
		a.monitor.handleEvent(<-a.monitor.events())
	}
	a.monitor.monitorFolder()
	return a.monitor.notify != nil && a.monitor.folder != ""
}

func (a eventAlarm) wait(ctx context.Context, limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return false
		case <-timer.C:
			return false
		case err := <-a.monitor.errors(): // such as that some notifications were lost
			return err != nil
		case event := <-a.monitor.events():
			if a.monitor.handleEvent(event) {
				return true
			}
		}
	}
}

func (a eventAlarm) close() error { return a.monitor.Close() }

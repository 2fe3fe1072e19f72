package outbox

import (
	"strconv"
	"strings"
	"time"
)

// The store records worker heartbeats in its figures (a set of named numbers), as Unix milliseconds (OUT-22.12).
const (
	// HeartbeatFigure names the figure that holds the latest heartbeat from any worker, even one that has since exited.
	HeartbeatFigure = "loop_ms"

	exitFigure = "exit_ms"  // the last clean exit of any worker
	slotPrefix = "running." // begins the name of each [HeartbeatSlot]
)

// HeartbeatSlots is the number of heartbeat slots. The number is fixed so that killed workers leave nothing behind to
// clean up.
const HeartbeatSlots = 256

// HeartbeatSlot identifies the figure that holds one worker's latest heartbeat until that worker exits. Separate slots
// keep the exit of one worker from hiding those that are still running. Each worker picks a slot at random. If two pick
// the same slot and one exits, the other appears to have stopped until its next heartbeat.
type HeartbeatSlot int

func (s HeartbeatSlot) figure() string { return slotPrefix + strconv.Itoa(int(s)) }

// Beat returns the figures that the slot's worker stores while it runs.
func (s HeartbeatSlot) Beat(now time.Time) map[string]int64 {
	return map[string]int64{HeartbeatFigure: now.UnixMilli(), s.figure(): now.UnixMilli()}
}

// Exit returns the figures that the slot's worker stores when it has stopped.
func (s HeartbeatSlot) Exit(now time.Time) map[string]int64 {
	return map[string]int64{exitFigure: now.UnixMilli(), s.figure(): 0}
}

// ReadHeartbeats returns the time of the latest heartbeat from a worker that has not exited, and the time of the latest
// exit. Either time is zero if there is no such event.
func ReadHeartbeats(figures map[string]int64) (seenAt, exitedAt time.Time) {
	if figures[exitFigure] == 0 {
		return timeOfFigure(figures[HeartbeatFigure]), time.Time{}
	}

	var last int64
	for name, ms := range figures {
		if strings.HasPrefix(name, slotPrefix) {
			last = max(last, ms)
		}
	}
	return timeOfFigure(last), timeOfFigure(figures[exitFigure])
}

func timeOfFigure(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}

package outbox

import (
	"strconv"
	"strings"
	"time"
)

// The store keeps worker heartbeats among its figures, as Unix milliseconds (OUT-22.12).
const (
	// HeartbeatFigure is the name of the last heartbeat of any worker, even one that has since exited.
	HeartbeatFigure = "loop_ms"

	exitFigure = "exit_ms"  // the last clean exit of any worker
	slotPrefix = "running." // begins the name of each [HeartbeatSlot]
)

// HeartbeatSlots is the number of slots. It is fixed, so that killed workers leave nothing behind that must be deleted.
const HeartbeatSlots = 256

// HeartbeatSlot is a figure that holds one worker's last heartbeat until it exits, so that its exit does not hide the
// others. Each worker picks a slot at random. If two share one, the exit of one hides the other until the other's next
// heartbeat.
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

// ReadHeartbeats returns the last heartbeat of the workers that have not exited, and the last exit. Each is zero if
// there is none.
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

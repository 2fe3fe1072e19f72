package walwatch

import (
	"encoding/binary"
	"os"
	"sync"
	"syscall"
	"time"
)

// IsSupported reports whether [Run] can notice writes in this goroutine. It cannot if the clock is simulated,
// as under testing/synctest: that clock stands still while anybody waits for the kernel.
func IsSupported() bool {
	var system syscall.Timeval
	return syscall.Gettimeofday(&system) == nil && time.Since(time.Unix(system.Unix())).Abs() < time.Minute
}

// shared is the inotify instance of the process. It is open while an alarm uses it. inotify needs no signal,
// and does not open the file, whose locks a close would drop.
var shared struct { //nolint:gochecknoglobals // a user has 128 instances, however many inboxes a program opens
	mu      sync.Mutex // guards the rest
	fd      int
	events  *os.File       // fd in Go's poller, or nil; its method Fd would take it out again
	watches map[*alarm]int // the watch of each alarm that uses the instance, or noWatch; alarms on one file share it
}

const noWatch = -1

// alarm rings once at the next write to a log, and must then be set again. So a busy database causes no
// stream of events.
type alarm struct {
	path string // of the log; empty if the alarm cannot be set
	rung chan struct{}
}

func newAlarm(database string) *alarm {
	if database == "" || !IsSupported() {
		return &alarm{}
	}
	return &alarm{path: database + "-wal", rung: make(chan struct{}, 1)}
}

// set watches the file that is at the path now, and reports whether that has succeeded.
func (a *alarm) set() bool {
	if a.path == "" {
		return false
	}

	shared.mu.Lock()
	defer shared.mu.Unlock()
	if shared.events == nil {
		fd, err := syscall.InotifyInit1(syscall.IN_CLOEXEC | syscall.IN_NONBLOCK)
		if err != nil {
			return false
		}
		shared.fd, shared.events, shared.watches = fd, os.NewFile(uintptr(fd), "inotify"), map[*alarm]int{}
		go ringAlarms(shared.events)
	}

	watch, err := syscall.InotifyAddWatch(shared.fd, a.path, syscall.IN_MODIFY|syscall.IN_ONESHOT)
	if err != nil {
		watch = noWatch
	}
	if last, isKnown := shared.watches[a]; isKnown && last != noWatch && last != watch {
		a.ring() // the log was replaced, or its event has yet to be read
	}
	shared.watches[a] = watch
	return err == nil
}

func (a *alarm) ring() {
	select {
	case a.rung <- struct{}{}:
	default:
	}
}

// close closes the instance if no other alarm uses it. Otherwise the watch stays until the next write to its
// file, or until that is removed.
func (a *alarm) close() {
	shared.mu.Lock()
	defer shared.mu.Unlock()
	delete(shared.watches, a)
	if shared.events != nil && len(shared.watches) == 0 {
		_ = shared.events.Close()
		shared.events = nil
	}
}

// ringAlarms reads an instance until it is closed. Each event ends its watch, whether the file was written to
// or removed. The events of a file have no names, so all have the same size.
func ringAlarms(events *os.File) {
	var buffer [64 * syscall.SizeofInotifyEvent]byte
	for {
		n, err := events.Read(buffer[:])
		if err != nil {
			return
		}

		shared.mu.Lock()
		for at := 0; at < n; at += syscall.SizeofInotifyEvent {
			ended := int(int32(binary.NativeEndian.Uint32(buffer[at:])))
			for a, watch := range shared.watches {
				if watch == ended {
					shared.watches[a] = noWatch
					a.ring()
				}
			}
		}
		shared.mu.Unlock()
	}
}

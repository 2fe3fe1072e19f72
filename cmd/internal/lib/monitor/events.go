// Package monitor wakes a waiting process when a database may have changed. It has three monitors,
// each with a method Next that blocks until the caller should probe the database. [Events] uses the
// system's file notifications, and polls slowly for changes that they miss. [Poll] scales to many
// waiting processes. Start reading at events.go.
package monitor

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// These are the timings of Next.
const (
	burstDelay               = 20 * time.Millisecond  // after the first notification, because more may follow
	backoffFactor            = 4                      // factor by which each pause is longer than the last one
	maxInterval              = 2 * time.Second        // the longest time between two probes
	maxIntervalWithoutEvents = 500 * time.Millisecond // the same if the system has no notifications
)

// Events monitors the files of one database, which need not exist yet. It monitors their
// folder, or the lowest existing folder above it. It belongs to one goroutine.
type Events struct {
	path   string
	notify *fsnotify.Watcher // nil if the system has no notifications
	onLost func(error)

	folder     string        // the monitored folder; empty for none
	folderInfo os.FileInfo   // of that folder, to notice when it is replaced
	childName  string        // the name in that folder that leads to the database
	pause      time.Duration // how long Next waits if no notification comes
}

// NewEvents begins to monitor the database at path. If the system has no file notifications, or stops
// sending them, the monitor calls lost once, from NewEvents or Next, and then polls more often.
func NewEvents(path string, lost func(error)) *Events {
	// The caller's first probe may miss the changes of a writer that had begun before, and no
	// notification would follow. So the next probes come soon too.
	w := &Events{path: path, onLost: lost, pause: burstDelay}
	if absolute, err := syspath.Abs(path); err == nil {
		w.path = absolute
	}
	notify, err := fsnotify.NewWatcher()
	if err != nil {
		w.fallBackToPolling(err)
		return w
	}
	w.notify = notify
	w.monitorFolder()
	return w
}

// Restart makes the next calls of Next return soon, as after NewEvents.
func (w *Events) Restart() { w.pause = burstDelay }

// Close ends the monitor.
func (w *Events) Close() error {
	if w.notify == nil {
		return nil
	}
	return w.notify.Close()
}

// Next blocks until the caller should probe the database. That is soon after a write; then a few
// more times with growing pauses, because SQLite writes its log before the changes become visible;
// and every two seconds in any case. With soon, it acts as if there had just been a write. If ctx
// ends first, the error is its cause.
func (w *Events) Next(ctx context.Context, soon bool) error {
	if soon || w.monitorFolder() {
		w.pause = burstDelay
	}

	timer := time.NewTimer(w.pause)
	defer timer.Stop()
	for notified := false; ; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-timer.C:
			w.pause *= backoffFactor
			if notified {
				w.pause = burstDelay * backoffFactor
			}
			w.pause = min(w.pause, w.maxPause())
			return nil
		case event := <-w.events():
			if w.handleEvent(event) && !notified {
				notified = true
				timer.Reset(burstDelay)
			}
		case err := <-w.errors(): // such as that some notifications were lost
			if err != nil && !notified {
				notified = true
				timer.Reset(burstDelay)
			}
		}
	}
}

func (w *Events) maxPause() time.Duration {
	if w.notify == nil {
		return maxIntervalWithoutEvents
	}
	return maxInterval
}

// events returns the channel of notifications. Without notifications it is nil, which blocks
// forever.
func (w *Events) events() chan fsnotify.Event {
	if w.notify == nil {
		return nil
	}
	return w.notify.Events
}

func (w *Events) errors() chan error {
	if w.notify == nil {
		return nil
	}
	return w.notify.Errors
}

// fallBackToPolling gives up on notifications, and reports why.
func (w *Events) fallBackToPolling(err error) {
	if w.notify != nil {
		_ = w.notify.Close()
		w.notify = nil
	}
	w.pause = min(w.pause, maxIntervalWithoutEvents)
	w.onLost(err)
}

// monitorFolder makes sure that the database's folder, or its lowest existing ancestor, is being
// monitored. It reports whether it has switched to another folder, in which case a change may have
// been missed.
func (w *Events) monitorFolder() (changed bool) {
	if w.notify == nil {
		return false
	}

	file := w.path
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target // SQLite's log is in the folder of the file itself
	}
	folder, next := lowestExisting(file)
	info, err := os.Stat(folder)
	if err != nil || folder == w.folder && os.SameFile(info, w.folderInfo) {
		return false
	}

	if w.folder != "" {
		_ = w.notify.Remove(w.folder) // it may have gone with its folder
	}
	if err := w.notify.Add(folder); err != nil {
		w.folder = ""
		if _, statErr := os.Stat(folder); statErr == nil {
			w.fallBackToPolling(err)
		}
		return false
	}

	w.folder, w.folderInfo, w.childName = folder, info, next
	return true
}

// lowestExisting returns the folder of a file, or the lowest existing folder above it,
// and the name in it that leads to the file.
func lowestExisting(file string) (folder, next string) {
	folder, next = filepath.Dir(file), filepath.Base(file)
	for {
		above := filepath.Dir(folder)
		if _, err := os.Stat(folder); above == folder || err == nil {
			return folder, next
		}
		folder, next = above, filepath.Base(folder)
	}
}

// handleEvent reports whether an event is about the database. It also records when the monitored
// folder is removed or renamed.
func (w *Events) handleEvent(event fsnotify.Event) bool {
	if event.Name == w.folder && event.Has(fsnotify.Remove|fsnotify.Rename) {
		w.folderInfo = nil // a new folder in its place may have the same inode
	}
	return w.isAboutDatabase(event)
}

// isAboutDatabase reports whether an event may mean that the database has changed. The -shm file
// does not count, because readers write to it too.
func (w *Events) isAboutDatabase(event fsnotify.Event) bool {
	if event.Op == fsnotify.Chmod {
		return false
	}
	if event.Name == w.folder {
		return true
	}
	rest, ours := strings.CutPrefix(filepath.Base(event.Name), w.childName)
	isFileOrLog := rest == "" || rest == "-wal" || rest == "-journal"
	return ours && isFileOrLog
}

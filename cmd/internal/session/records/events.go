package records

import (
	"bytes"
	"encoding/json"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// The history is a file to which processes append without a lock. Each event consists of a newline,
// its time in Unix milliseconds, a space and a JSON object. The newline comes first, so that an
// event that was cut off by a full disk does not corrupt the next one. Readers start at the end.
const (
	maxEventsBytes = 8 << 20
	maxDetailBytes = 300
	repeatWindow   = 200 // how many of the latest events RecordEvent searches for a duplicate

	// MaxDisorder is the number of events by which the file's order may differ from the order of
	// time. The two differ because a push is stored only when it is found, and because a clock can
	// be set back.
	MaxDisorder = 50
)

// RecordEvent adds an event to the history, with the current time if it has none. It skips an event
// that repeats an already recorded condition, such as the same blocker or error. It stores nothing
// for a database that no session has used. It never waits and returns no error, because an
// unwritable history must not stop mail (LOG-3). It may be called with or without the store's lock.
func (r *Store) RecordEvent(event history.Event) {
	if event.At.IsZero() {
		event.At = time.Now()
	}
	if len(event.Detail) > maxDetailBytes {
		event.Detail = strings.ToValidUTF8(event.Detail[:maxDetailBytes], "") + "…"
	}

	if !filepath.IsAbs(r.folder) || !r.Used() {
		return
	}
	if event.Kind.IsState() && r.isRecorded(event) {
		return
	}

	object, err := json.Marshal(event)
	if err != nil {
		return
	}
	line := "\n" + strconv.FormatInt(event.At.UnixMilli(), 10) + " " + string(object)
	if size, err := appendTo(r.file(eventsFile), []byte(line)); err == nil && size > maxEventsBytes {
		r.rotateEvents()
	}
}

// RecordRunEvent is RecordEvent for a runner, which needs no session. It starts agents too, so the database counts as
// used from then on.
func (r *Store) RecordRunEvent(event history.Event) {
	if filepath.IsAbs(r.folder) && os.MkdirAll(r.folder, 0o700) == nil {
		r.RecordEvent(event)
	}
}

// isRecorded reports whether the history already has the condition that state describes, such as a
// blocker or an error, and nothing else has happened to the agent since.
func (r *Store) isRecorded(state history.Event) bool {
	compared := 0
	for earlier := range r.Events(EventQuery{}) {
		if state.Repeats(earlier) {
			return true
		}
		compared++
		agentHasMovedOn := earlier.Agent == state.Agent && !earlier.Kind.IsState()
		if compared == repeatWindow || agentHasMovedOn {
			break
		}
	}
	return false
}

// rotateEvents renames the full event file to the old one. The lock keeps a second process from
// rotating the new file too, which would lose nearly all of the history.
func (r *Store) rotateEvents() {
	lock, err := os.OpenFile(r.file(eventsLockFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return
	}
	defer lock.Close()
	if !filelock.Try(lock) {
		return
	}
	if info, err := os.Stat(r.file(eventsFile)); err == nil && info.Size() > maxEventsBytes {
		_ = os.Rename(r.file(eventsFile), r.file(oldEventsFile)) // on failure, the next event tries again
	}
}

// EventQuery selects the events that match all of its fields. The zero value selects all.
type EventQuery struct {
	Since, Before time.Time
	Kind          history.Kind
	Agent         string // this also selects the pauses of all sessions
}

// Events yields the stored events that match a query, the last one first. It stops reading when the
// caller stops or when it passes Since. It decodes only the lines that may match, which keeps
// searches fast (LOG-5).
func (r *Store) Events(q EventQuery) iter.Seq[history.Event] {
	return func(yield func(history.Event) bool) {
		mayMatch, olderInARow := q.lineFilter(), 0
		for at, object := range r.eventLines() {
			if at.Before(q.Since) {
				if olderInARow++; olderInARow > MaxDisorder {
					return
				}
				continue
			}
			olderInARow = 0

			isInTime := q.Before.IsZero() || at.Before(q.Before)
			if !isInTime || !mayMatch(object) {
				continue
			}
			event := history.Event{At: at}
			if err := json.Unmarshal(object, &event); err != nil {
				continue
			}
			if !yield(event) {
				return
			}
		}
	}
}

// eventLines yields the time and the undecoded JSON of each stored event, the last one first. It
// skips damaged lines.
func (r *Store) eventLines() iter.Seq2[time.Time, []byte] {
	return func(yield func(time.Time, []byte) bool) {
		for _, name := range []string{eventsFile, oldEventsFile} {
			for line := range linesBackward(r.file(name)) {
				stamp, object, _ := bytes.Cut(line, []byte(" "))
				milliseconds, err := strconv.ParseInt(string(stamp), 10, 64)
				if err == nil && !yield(time.UnixMilli(milliseconds), object) {
					return
				}
			}
		}
	}
}

// lineFilter returns a function that tests Kind and Agent on the undecoded JSON of an event. A
// string value cannot be mistaken for a field, because the quotes inside it are escaped.
func (q EventQuery) lineFilter() func(object []byte) bool {
	field := func(name, value string) []byte {
		text, err := json.Marshal(value)
		if err != nil {
			panic(err) // a string cannot fail
		}
		return append([]byte(`"`+name+`":`), text...)
	}

	kind, agent := field("kind", string(q.Kind)), field("agent", q.Agent)
	paused, unpaused := field("kind", string(history.Paused)), field("kind", string(history.Unpaused))
	return func(object []byte) bool {
		has := func(text []byte) bool { return bytes.Contains(object, text) }
		if q.Kind != "" && !has(kind) {
			return false
		}
		if q.Agent == "" || has(agent) {
			return true
		}
		concernsAll := !has([]byte(`"agent":`))
		return concernsAll && (has(paused) || has(unpaused))
	}
}

// EventsVersion returns a number that changes whenever an event is stored.
func (r *Store) EventsVersion() int64 {
	info, err := os.Stat(r.file(eventsFile))
	if err != nil {
		return 0
	}
	return info.Size()
}

// linesBackward returns the lines of a file from the last to the first.
func linesBackward(path string) iter.Seq[[]byte] {
	const blockBytes = 32 << 10
	return func(yield func([]byte) bool) {
		file, err := os.Open(path)
		if err != nil {
			return
		}
		defer file.Close()

		end, _ := file.Seek(0, io.SeekEnd)
		var rest []byte // the end of a line that begins in an earlier block
		for end > 0 {
			block := make([]byte, min(end, blockBytes))
			end -= int64(len(block))
			if _, err := file.ReadAt(block, end); err != nil {
				return
			}

			rest = slices.Concat(block, rest)
			for i := bytes.LastIndexByte(rest, '\n'); i >= 0; i = bytes.LastIndexByte(rest, '\n') {
				if !yield(rest[i+1:]) {
					return
				}
				rest = rest[:i]
			}
		}
	}
}

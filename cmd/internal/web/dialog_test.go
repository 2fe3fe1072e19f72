package web

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/internal/test/short"
)

// showDialog records a session that has waited at a permission prompt since a time.
func (r *rig) showDialog(t *testing.T, since time.Time) {
	t.Helper()
	record := &session.Record{
		Key: "key", Name: "app.claude", Host: "claude-code", Working: true, Trace: filepath.Join(t.TempDir(), "status.json"),
		Process: os.Getpid(), StartTime: process.StartTime(os.Getpid()), PIDNamespace: process.PIDNamespace(),
	}
	r.must(os.WriteFile(record.Trace, []byte(`{"status":"waiting","waitingFor":"permission prompt"}`), 0o600))
	r.must(os.Chtimes(record.Trace, since, since))
	records := r.page.Sessions.Records
	r.must(records.WithLock(t.Context(), func(context.Context) error { return records.Save(record) }))
}

// Rules: SEE-3.6, WEB-12.1, WEB-12.2
func TestTheBrowserCountsANewDialogButNotifiesOnlyOnceItStays(t *testing.T) {
	r := newRig(t)
	r.showDialog(t, r.clock.Now())

	for seconds, wantsNotification := range map[int64]bool{0: false, 4: false, 5: true} {
		r.clock.at.Store(noon + seconds)
		agenda, err := r.page.agendaJSON(t.Context())
		r.must(err)
		if !strings.Contains(agenda, `"open":1`) || strings.Contains(agenda, "waits at a dialog") != wantsNotification {
			t.Errorf("after %d seconds, the browser gets %s", seconds, agenda)
		}
	}
}

// Rules: SEE-8.10, WEB-12.2
func TestTypingDelaysTheNotificationOfADialogButDoesNotRepeatIt(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	var isTyping atomic.Bool
	r.page.Sessions.LastInput = func(*session.Record) time.Time {
		if isTyping.Load() {
			return r.clock.Now()
		}
		return time.Time{}
	}

	r.send("docs", "ann", "old news")
	b := r.open()
	b.turnOnNotifications()
	b.script("open('about:blank'); 0")
	b.until("document.hidden")
	b.script(`window.notes = []; window.Notification = class extends Notification {
		constructor(...all) { super(...all); notes.push(this.body) } }; 0`)

	r.clock.at.Store(noon + 60)
	for i, step := range []struct {
		isTyping          bool
		newDialogAge      time.Duration // zero if the last dialog stays
		wantNotifications int
	}{
		{isTyping: true, newDialogAge: time.Minute, wantNotifications: 0},
		{isTyping: false, wantNotifications: 1},
		{isTyping: true, wantNotifications: 1},
		{isTyping: false, wantNotifications: 1},
		{isTyping: true, newDialogAge: 5 * time.Second, wantNotifications: 1}, // the browser has seen no gap before it
		{isTyping: false, wantNotifications: 2},
	} {
		isTyping.Store(step.isTyping)
		if step.newDialogAge != 0 {
			r.showDialog(t, r.clock.Now().Add(-step.newDialogAge))
		}

		// The notification of a message proves that the browser has seen this step.
		message := fmt.Sprint("step ", i)
		r.send("docs", "ann", message)
		b.until(fmt.Sprintf("notes.includes(%q)", message))
		b.until(fmt.Sprint("notes.filter(note => note.includes('waits at a dialog')).length === ", step.wantNotifications))
	}
}

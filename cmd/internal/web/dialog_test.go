package web

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
)

// Rules: SEE-3.6, WEB-12.1, WEB-12.2
func TestTheBrowserCountsANewDialogButNotifiesOnlyOnceItStays(t *testing.T) {
	r := newRig(t)
	record := &session.Record{
		Key: "key", Name: "app.claude", Host: "claude-code", Working: true, Trace: filepath.Join(t.TempDir(), "status.json"),
		Process: os.Getpid(), StartTime: process.StartTime(os.Getpid()), PIDNamespace: process.PIDNamespace(),
	}
	r.must(os.WriteFile(record.Trace, []byte(`{"status":"waiting","waitingFor":"permission prompt"}`), 0o600))
	r.must(os.Chtimes(record.Trace, r.clock.Now(), r.clock.Now()))
	records := r.page.Sessions.Records
	r.must(records.WithLock(t.Context(), func(context.Context) error { return records.Save(record) }))

	for seconds, wantsNotification := range map[int64]bool{0: false, 4: false, 5: true} {
		r.clock.at.Store(noon + seconds)
		agenda, err := r.page.agendaJSON(t.Context())
		r.must(err)
		if !strings.Contains(agenda, `"open":1`) || strings.Contains(agenda, "waits at a dialog") != wantsNotification {
			t.Errorf("after %d seconds, the browser gets %s", seconds, agenda)
		}
	}
}

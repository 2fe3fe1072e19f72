package web

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// Rules: SEE-8.1, SEE-8.7, SEE-8.12
func TestThePageShowsAPlainStopUntilItsUserAnswers(t *testing.T) {
	const entry = "app.claude in app has waited for you"
	r := newRig(t)
	endedAt := time.Unix(noon, 0).UnixMicro()
	record := &session.Record{
		Key: "key", Name: "app.claude", Host: "claude-code", Folder: "/src/app", WorkedAt: endedAt,
		Process: os.Getpid(), StartTime: process.StartTime(os.Getpid()), PIDNamespace: process.PIDNamespace(),
	}
	records := r.page.Sessions.Records
	r.must(records.WithLock(t.Context(), func(context.Context) error { return records.Save(record) }))
	records.SetTask(record, stops.Task{GivenAt: endedAt - time.Hour.Microseconds(), EndedAt: endedAt, SaidAt: endedAt})
	records.SetLastWords(record, rules.LastWords{Text: "Nothing new.", Earlier: []string{"Drop legacy_id?"}})

	for _, seconds := range []int64{44, 45} {
		r.clock.at.Store(noon + seconds)
		agenda, err := r.page.agendaJSON(t.Context())
		r.must(err)
		if !strings.Contains(agenda, `"open":1`) || strings.Contains(agenda, entry) != (seconds == 45) || strings.Contains(agenda, "legacy_id") {
			t.Errorf("after %d seconds, the browser gets %s", seconds, agenda)
		}
	}
	if page := r.get("/"); !strings.Contains(page, entry) || strings.Count(page, "legacy_id") != 2 || strings.Count(page, "Nothing new.") != 1 {
		t.Errorf("the page lacks the stop with its question, or the agent's words:\n%s", page)
	}

	// A timer's turn leaves the time as it is, but a job does not.
	r.clock.at.Store(noon + 7200)
	records.SetTask(record, records.Task(record).After(stops.Others, true, endedAt).AfterEnd(stops.End{At: endedAt + 2*time.Hour.Microseconds()}))
	wantSince := func(at int64) {
		t.Helper()
		status, err := r.page.Status(t.Context(), "")
		r.must(err)
		if want := time.Unix(at, 0).Format("15:04"); len(status.Stops) != 1 || !strings.HasSuffix(status.Stops[0].Text, want) {
			t.Errorf("want one stop since %s, got %+v", want, status.Stops)
		}
	}
	wantSince(noon)
	r.must(records.EditWorker(t.Context(), record, func(worker sessionjobs.Worker) (sessionjobs.Worker, error) {
		worker = worker.Take([]inbox.Lease{{Item: 1, Owner: record.Name}})
		worker, _ = worker.Review([]jobs.Claim{{Ack: &inbox.Ack{Owner: record.Name}}}, sessionjobs.AtWork, noon+3600)
		return worker, nil
	}))
	wantSince(noon + 3600)

	r.post("send", "to", "app.claude", "text", "Keep it.")
	if page := r.get("/"); strings.Contains(page, entry) {
		t.Errorf("the page still has the stop:\n%s", page)
	}
}

// Hooks record the end of a turn by this machine's clock, while messages carry the time of the database server.
// Rules: SEE-8.7
func TestReadMailEndsOnlyTheStopBeforeIt(t *testing.T) {
	const entry = "alpha in app has waited"
	for _, serverLead := range []time.Duration{0, 5 * time.Minute, -30 * time.Second} {
		t.Run(serverLead.String(), func(t *testing.T) {
			r := newRig(t)
			r.restSince(time.Now().Add(-10*time.Second), "alpha", "/src/app", "Shall I go on?")
			r.clock.at.Store(time.Now().Add(serverLead).Unix())
			r.post("send", "to", "alpha", "text", "Yes.")
			r.pull("mail:alpha", "alpha")
			lacks(t, r.get("/"), entry)

			r.restSince(time.Now(), "alpha", "/src/app", "Shall I push it?")
			inOrder(t, r.get("/"), entry)

			r.clock.at.Add(60)
			r.post("send", "to", "beta", "text", "Yes.")
			inOrder(t, r.get("/"), entry)
		})
	}
}

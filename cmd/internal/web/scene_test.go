package web

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// save stores the record of a session whose host is this process.
func (r *rig) save(record *session.Record) *session.Record {
	r.Helper()
	record.Key, record.Host = "key-"+record.Name, "claude-code"
	if record.Process == 0 {
		record.Process, record.StartTime = os.Getpid(), process.StartTime(os.Getpid())
	}
	record.PIDNamespace = process.PIDNamespace()
	records := r.page.Sessions.Records
	r.must(records.WithLock(r.Context(), func(context.Context) error { return records.Save(record) }))
	return record
}

// rest lets an agent in a folder end its task with some words, which gives it an entry under "Needs you".
func (r *rig) rest(name, folder, words string) {
	r.Helper()
	r.restSince(time.Unix(r.clock.at.Add(1), 0), name, folder, words)
}

// restSince is rest for a turn that ended at a given time.
func (r *rig) restSince(end time.Time, name, folder, words string) {
	r.Helper()
	endedAt := end.UnixMicro()
	record := r.save(&session.Record{Name: name, Folder: folder, WorkedAt: endedAt})
	r.page.Sessions.Records.SetLastWords(record, rules.LastWords{Text: words})
	r.page.Sessions.Records.SetTask(record, stops.Task{GivenAt: endedAt - time.Hour.Microseconds(), EndedAt: endedAt, SaidAt: endedAt})
}

// mailOf returns the messages to an agent, each as "ID IT ANSWERS:TEXT".
func (r *rig) mailOf(name string) string {
	r.Helper()
	thread, err := r.inbox.Conversation(r.Context(), app.Conversation{Who: name})
	r.must(err)
	var all []string
	for _, l := range thread.Letters {
		if l.To == name {
			all = append(all, fmt.Sprint(l.Re, ":", l.Text))
		}
	}
	return strings.Join(all, ",")
}

func (r *rig) wantMail(name, want string) {
	r.Helper()
	if got := r.mailOf(name); got != want {
		r.Errorf("%s has got %q, want %q", name, got, want)
	}
}

// markDone acks a message as another tab or a terminal would.
func (r *rig) markDone(id int64) {
	r.Helper()
	_, err := r.inbox.Ack(r.Context(), app.Ack{Item: id, Subscriber: "ann", Subscription: "mail:ann"})
	r.must(err)
}

// jobs publishes some jobs to the queue todo, whose subscription night gives each one attempt.
func (r *rig) jobs(count int) {
	r.Helper()
	night := inbox.DefaultRules("todo")
	night.Share, night.Consume, night.MaxAttempts, night.Limit = inbox.One, inbox.OnAck, 1, 1
	r.subscribe("night", "worker", night)
	for i := range count {
		r.publish("todo", "", fmt.Sprintf(`"task %d"`, i+1))
	}
}

// fail ends the attempt of a job that runs in the subscription night.
func (r *rig) fail(job int64, reason string) {
	r.Helper()
	_, err := r.inbox.Nack(r.Context(), app.Nack{Items: []int64{job}, Subscriber: "worker", Subscription: "night", Reason: reason})
	r.must(err)
}

// changePrompt changes a stored prompt as a worker would.
func (r *rig) changePrompt(workspace, session, id string, change func(*outbox.Entry)) {
	r.Helper()
	r.must(r.store.UpdateLane(r.Context(), outbox.Lane{Workspace: workspace, Session: session}, func(w storage.LaneWriter) error {
		e, _, err := w.Entry(id)
		if err != nil {
			return err
		}
		change(&e)
		return w.Put(e)
	}))
}

// unverifiable is stopped for a route whose verifier has given no clear answer.
func (r *rig) unverifiable(workspace, session, text string) {
	r.Helper()
	r.stopped(workspace, session, text)
	r.changePrompt(workspace, session, r.prompts[len(r.prompts)-1], func(e *outbox.Entry) { e.Reason = outbox.ReasonUnverifiable })
}

// renew extends the lease of a job that runs in the subscription night.
func (r *rig) renew(job int64) {
	r.Helper()
	_, err := r.inbox.Extend(r.Context(), app.Extend{Items: []int64{job}, Subscriber: "worker", Subscription: "night", Lease: 600})
	r.must(err)
}

package web

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// The intervals of the event stream.
const (
	probeInterval   = time.Second      // between two probes for changes
	refreshInterval = 20 * time.Second // "changed" is sent at least this often, to update the ages on a page
)

// serveEvents serves the stream of server-sent events that the tabs of a browser share (WEB-5).
// There are three events:
//
//   - "changed" makes the tabs reload their content. It is sent once the snapshot is up to date.
//   - "mail" carries the result of agendaJSON. It does not wait for the snapshot.
//   - "alive" lets a page distinguish a quiet server from a suspended one.
func (s *server) serveEvents(w http.ResponseWriter, r *http.Request) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Time{}) // otherwise the server's read timeout would end the stream
	w.Header().Set("Content-Type", "text/event-stream")

	ctx, end := context.WithCancel(r.Context())
	defer end()
	var writing sync.Mutex
	send := func(event, data string) {
		writing.Lock()
		defer writing.Unlock()
		_ = control.SetWriteDeadline(time.Now().Add(10 * time.Second))
		if _, err := fmt.Fprintf(w, "event: %s\ndata: %s\n\n", event, data); err != nil || control.Flush() != nil {
			end()
		}
	}

	var announcer sync.WaitGroup
	defer announcer.Wait()
	changes := make(chan struct{}, 1)
	defer close(changes)
	announcer.Go(func() {
		for range changes {
			s.snapshots.waitUntilFresh(ctx, s.stopped)
			send("changed", s.Version)
		}
	})

	lastSent := ""
	s.monitorChanges(ctx, func() { send("alive", "yes") }, func() {
		select {
		case changes <- struct{}{}:
		default:
		}
		if mail, err := s.agendaJSON(ctx); err == nil && mail != lastSent {
			lastSent = mail
			send("mail", mail)
		}
	})
}

// monitorChanges probes the inbox, the outbox and the sessions once a second, until ctx ends or the
// server stops. It calls changed at the first probe, after each change, and whenever refreshInterval
// has passed without a change. At every other probe it calls alive.
func (s *server) monitorChanges(ctx context.Context, alive, changed func()) {
	var outboxChanges atomic.Int64
	var outboxMonitor sync.WaitGroup // it runs beside this loop, so that a slow outbox holds up no mail
	defer outboxMonitor.Wait()
	outboxMonitor.Go(func() { s.monitorOutbox(ctx, func() { outboxChanges.Add(1) }) })

	var seen [5]any
	var changedAt time.Time
	for tick := time.Tick(probeInterval); ; {
		stored, err := s.Inbox.Version(ctx)
		turns, _ := s.Sessions.TurnFingerprint() // it also changes when a dialog has stayed
		blocking, _ := s.BlockingQuestions(ctx)  // a wait can end without a write; the next page reports an error
		version := [5]any{stored, s.Sessions.Version(s.Now()), turns, len(blocking), outboxChanges.Load()}
		hasChanged := err == nil && version != seen
		if hasChanged || time.Since(changedAt) > refreshInterval {
			seen, changedAt = version, time.Now()
			changed()
		} else {
			alive()
		}

		select {
		case <-ctx.Done():
			return
		case <-s.stopped: // the server's shutdown waits for this request
			return
		case <-tick:
		}
	}
}

// monitorOutbox probes the outbox once a second, until ctx ends or the server stops. On PostgreSQL, the inbox's version
// does not cover the outbox. At the first probe and after each change, it reads the prompts and then calls changed,
// because a page does not wait for a slow reading.
func (s *server) monitorOutbox(ctx context.Context, changed func()) {
	var seen string
	for tick := time.Tick(probeInterval); ; {
		fingerprint, err := s.fingerprints.get(ctx, forever)
		isKnown := err == nil && fingerprint != nil // the next page reports an error
		if isKnown && *fingerprint != seen {
			seen = *fingerprint
			s.prompts.waitUntilFresh(ctx, s.stopped)
			changed()
		}

		select {
		case <-ctx.Done():
			return
		case <-s.stopped:
			return
		case <-tick:
		}
	}
}

// agendaJSON returns the data for the browser's notifications: how many messages and alarms wait
// for the person, the newest messages that are not acked, and the alarms (WEB-12).
func (s *server) agendaJSON(ctx context.Context) (string, error) {
	agenda, err := s.Agenda(ctx, app.OpenMail{To: s.Person})
	if err != nil {
		return "", err
	}

	newest, err := s.Inbox.Browse(ctx, app.Browse{Queue: "mail:" + s.Person, Limit: 10})
	if err != nil {
		return "", err
	}

	letters := []map[string]any{}
	for _, item := range newest.Items {
		if l := messageOf(item.Item); l.ID != 0 && l.Held == 0 && len(item.Acks) == 0 {
			letters = append(letters, map[string]any{"id": l.ID, "at": l.At, "from": l.From, "asks": l.Until != 0, "text": service.Gist(l.Text)})
		}
	}

	alarms := []map[string]any{}
	for _, alarm := range agenda.Alarms {
		if !alarm.IsTooNewToNotify && !alarm.IsDelayed {
			alarms = append(alarms, map[string]any{"key": alarm.Key, "text": alarm.NotificationText(), "link": alarm.Wait.Link})
		}
	}
	for _, stop := range agenda.Stops {
		if !stop.IsTooNewToNotify && !stop.IsDelayed || stop.IsNewReason { // the browser remembers a quiet one, and so does not notify of it later
			alarms = append(alarms, map[string]any{"key": stop.Key, "text": stop.NotificationText(), "link": "", "quiet": stop.IsNewReason})
		}
	}

	return domain.JSON(map[string]any{"open": agenda.Count(), "letters": letters, "stopped": alarms}), nil
}

package web

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/service"
)

// Times of the stream of changes.
const (
	checkInterval   = time.Second      // the shortest time between two messages
	refreshInterval = 20 * time.Second // after this time a page is told to look again, because ages have changed
)

// serveEvents is the stream that the tabs of a browser share (WEB-5). "changed" makes them fetch
// their pages. "mail" has what calls the person, and does not wait until a large inbox is read.
// Without "alive", a page could not tell a quiet server from a frozen one.
func (s *server) serveEvents(w http.ResponseWriter, r *http.Request) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Time{}) // or the server would end the stream when the time for a request is over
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
	var settling sync.WaitGroup
	defer settling.Wait()
	changes := make(chan struct{}, 1)
	defer close(changes)
	settling.Go(func() {
		for range changes {
			s.state.waitUntilFresh(ctx, s.stopped)
			send("changed", s.Version)
		}
	})
	told := ""
	s.watchChanges(ctx, func() { send("alive", "yes") }, func() {
		select {
		case changes <- struct{}{}:
		default:
		}
		if mail, err := s.agendaJSON(ctx); err == nil && mail != told {
			told = mail
			send("mail", mail)
		}
	})
}

// watchChanges calls changed at once, and then at most once a second. In other seconds it calls alive.
func (s *server) watchChanges(ctx context.Context, alive, changed func()) {
	var seen [2]any
	var told time.Time
	for tick := time.Tick(checkInterval); ; {
		stored, err := s.Inbox.Version(ctx)
		version := [2]any{stored, s.Sessions.Version(s.Now())}
		if err == nil && version != seen || time.Since(told) > refreshInterval {
			seen, told = version, time.Now()
			changed()
		} else {
			alive()
		}
		select {
		case <-ctx.Done():
			return
		case <-s.stopped: // before the server waits for its requests
			return
		case <-tick:
		}
	}
}

// agendaJSON returns how many are stuck on the person, the newest messages and who else is, as JSON (WEB-12).
func (s *server) agendaJSON(ctx context.Context) (string, error) {
	agenda, err := s.Agenda(ctx, app.OpenMail{To: s.Person})
	if err != nil {
		return "", err
	}
	newest, err := s.Inbox.Browse(ctx, app.Browse{Queue: "mail:" + s.Person, Limit: 10})
	letters := []map[string]any{}
	for _, item := range newest.Items {
		if l := messageOf(item.Item); l.ID != 0 && len(item.Acks) == 0 {
			letters = append(letters, map[string]any{"id": l.ID, "at": l.At, "from": l.From, "asks": l.Until != 0, "text": service.Gist(l.Text)})
		}
	}
	stopped := []map[string]any{}
	for _, n := range agenda.Alarms {
		stopped = append(stopped, map[string]any{"key": n.Key, "text": n.NotificationText()})
	}
	return domain.JSON(map[string]any{"open": agenda.Count(), "letters": letters, "stopped": stopped}), err
}

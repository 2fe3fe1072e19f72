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
	beat  = time.Second      // the shortest time between two messages
	stale = 20 * time.Second // after this time a page is told to look again, because ages have changed
)

// events is the stream that the tabs of a browser share (WEB-5). "changed" makes them fetch
// their pages. "mail" has what calls the person, and does not wait until a large inbox is read.
// Without "alive", a page could not tell a quiet server from a frozen one.
func (s *server) events(w http.ResponseWriter, r *http.Request) {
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
			s.state.settle(ctx, s.over)
			send("changed", s.Version)
		}
	})
	told := ""
	s.onChange(ctx, func() { send("alive", "yes") }, func() {
		select {
		case changes <- struct{}{}:
		default:
		}
		if mail, err := s.mail(ctx); err == nil && mail != told {
			told = mail
			send("mail", mail)
		}
	})
}

// onChange calls changed at once, and then at most once a second. In other seconds it calls alive.
func (s *server) onChange(ctx context.Context, alive, changed func()) {
	var seen [2]any
	var told time.Time
	for tick := time.Tick(beat); ; {
		stored, err := s.Inbox.Version(ctx)
		version := [2]any{stored, s.Sessions.Version(s.Now())}
		if err == nil && version != seen || time.Since(told) > stale {
			seen, told = version, time.Now()
			changed()
		} else {
			alive()
		}
		select {
		case <-ctx.Done():
			return
		case <-s.over: // before the server waits for its requests
			return
		case <-tick:
		}
	}
}

// mail returns how many are stuck on the person, the newest messages and who else is, as JSON (WEB-12).
func (s *server) mail(ctx context.Context) (string, error) {
	stuck, err := s.Agenda(ctx, app.OpenMail{To: s.Person})
	if err != nil {
		return "", err
	}
	newest, err := s.Inbox.Browse(ctx, app.Browse{Queue: "mail:" + s.Person, Limit: 10})
	letters := []map[string]any{}
	for _, item := range newest.Items {
		if l := letterOf(item.Item); l.ID != 0 && len(item.Acks) == 0 {
			letters = append(letters, map[string]any{"id": l.ID, "at": l.At, "from": l.From, "asks": l.Until != 0, "text": service.Gist(l.Text)})
		}
	}
	stopped := []map[string]any{}
	for _, n := range stuck.Alarms {
		stopped = append(stopped, map[string]any{"key": n.Key, "text": n.NotificationText()})
	}
	return domain.JSON(map[string]any{"open": stuck.Count(), "letters": letters, "stopped": stopped}), err
}

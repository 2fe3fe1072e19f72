package web

import (
	"fmt"
	"net/http"
	"time"
)

// Times of the stream of changes.
const (
	beat  = time.Second      // the shortest time between two messages
	stale = 20 * time.Second // after this time a page is told to look again, because ages have changed
)

// events says that something has changed, on connecting and then at most once a second
// (WEB-5). The browser then fetches the page that it shows.
func (s *server) events(w http.ResponseWriter, r *http.Request) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Time{}) // or the server would end the stream when the time for a request is over
	w.Header().Set("Content-Type", "text/event-stream")
	ticker := time.NewTicker(beat)
	defer ticker.Stop()
	var seen [2]any
	told := time.Time{}
	for {
		stored, err := s.Inbox.Version(r.Context())
		version := [2]any{stored, s.Sessions.Version(s.Now())}
		if err == nil && version != seen || time.Since(told) > stale {
			seen, told = version, time.Now()
			s.state.settle(r.Context(), s.over)
			_ = control.SetWriteDeadline(told.Add(10 * time.Second))
			if _, err := fmt.Fprintf(w, "event: changed\ndata: %s\n\n", s.Version); err != nil || control.Flush() != nil {
				return
			}
		}
		select {
		case <-r.Context().Done():
			return
		case <-s.over: // before the server waits for its requests
			return
		case <-ticker.C:
		}
	}
}

package web

import (
	"net/http"
	"strconv"

	"github.com/tundish-go/tundish/app/outbox"
)

// outboxData is what the page of the outbox shows.
type outboxData struct {
	outbox.Status
	Groups []promptGroup
	Start  string // the command that accepts the first prompt
	Worker string // the command that sends prompts
}

// promptGroup holds the oldest prompts that have one status.
type promptGroup struct {
	Status, Title string
	Count         int64
	Prompts       []outbox.Entry
	Next          int64 // the sequence number of the last prompt if more follow; else 0
}

// fewRows is how many prompts of each status the page shows unless one status is selected.
const fewRows = 20

func (s *server) fillOutbox(r *http.Request, p *page) error {
	p.Title, p.NavEntry = "Outbox", "outbox"
	if _, err := s.prompts.getAny(r.Context(), forever); err != nil { // right after the start, wait for the first reading
		return err
	}
	status, err := s.prompts.get(r.Context(), p.snapshotWait())
	if err != nil {
		return err
	}
	if state, _ := s.snapshots.getAny(r.Context(), 0); state != nil { // the header can do without it
		fillHeader(p, state)
	}
	p.Stopped, p.SnapshotAge = status.Entries[outbox.StatusError], s.ageInSeconds(status.At)
	data := &outboxData{Status: status.Status, Start: s.Command("outbox", "accept", "WORKSPACE", "SESSION", "run the tests again"), Worker: s.Command("outbox", "run", "--deliver", "exec:PROGRAM")}
	only := r.URL.Query().Get("status")
	rows := fewRows
	if only != "" {
		rows = maxRows
	}
	after, _ := strconv.ParseInt(r.URL.Query().Get("after"), 10, 64)
	for _, g := range []promptGroup{
		{Status: outbox.StatusError, Title: "In error: you decide"},
		{Status: outbox.StatusUnreadable, Title: "Cannot be read"},
		{Status: outbox.StatusDelivering, Title: "Being sent"},
		{Status: outbox.StatusVerifying, Title: "Being verified"},
		{Status: outbox.StatusPending, Title: "Waiting"},
		{Status: outbox.StatusParked, Title: "Parked"},
	} {
		g.Count = status.Entries[g.Status]
		isSelected := only == "" || only == g.Status
		if g.Count == 0 || !isSelected {
			continue
		}
		if g.Prompts, err = s.Outbox.ListSome(r.Context(), g.Status, after, rows); err != nil {
			return err
		}
		if n := len(g.Prompts); n == rows && int64(n) < g.Count {
			g.Next = g.Prompts[n-1].Seq
		}
		data.Groups = append(data.Groups, g)
	}
	p.Data = data
	return nil
}

package web

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// How many events a page shows.
const (
	homeEvents   = 5
	recentEvents = 20 // on the page of an agent
	pageEvents   = 100
)

// historyData is one page of the events of tundish log, with the newest first (WEB-13).
type historyData struct {
	Agent     string // empty for all
	IsUnknown bool   // neither the inbox nor a session knows Agent
	Days      []historyDay
	Before    int64 // this page shows events before this Unix second; 0 for the newest page
	Older     int64 // the value of Before for the next older page; 0 if there is none
}

// historyDay has the events of one day.
type historyDay struct {
	ID, Name string
	Entries  []historyRow
}

// historyRow is an event with the id of its row.
type historyRow struct {
	history.Entry
	ID string
}

func (s *server) fillHistory(r *http.Request, p *page) error {
	query := service.HistoryQuery{Agent: r.FormValue("name"), Limit: pageEvents}
	p.Title, p.NavEntry = "History", "history"
	if query.Agent != "" {
		if err := inbox.CheckSubscriber(query.Agent); err != nil {
			return err
		}
		p.Title = "History of " + query.Agent
	}

	before := queryInt(r, "before")
	if before > 0 {
		query.Before = time.Unix(before, 0)
	}

	if _, err := s.loadAnySnapshot(r.Context(), p); err != nil {
		return err
	}
	data, err := s.readHistory(r.Context(), query)
	if err != nil {
		return err
	}

	if query.Agent != "" && len(data.Days) == 0 {
		state, err := s.loadSnapshot(r.Context(), p)
		if err != nil {
			return err
		}
		data.IsUnknown = !p.IsStarting && !slices.ContainsFunc(state.Status.Agents, func(a service.Agent) bool { return a.Name == query.Agent })
	}

	data.Before = before
	p.Data = data
	return nil
}

func (s *server) readHistory(ctx context.Context, query service.HistoryQuery) (historyData, error) {
	part, err := s.History(ctx, query)
	data := historyData{Agent: query.Agent}
	if !part.Older.IsZero() {
		data.Older = part.Older.Unix()
	}
	for _, row := range slices.Backward(historyRows(history.JoinWakeUps(part.Entries))) {
		if name := dayName(row.At, s.Now()); len(data.Days) == 0 || data.Days[len(data.Days)-1].Name != name {
			data.Days = append(data.Days, historyDay{ID: rowID("day", row.At.Format(time.DateOnly)), Name: name})
		}
		day := &data.Days[len(data.Days)-1]
		day.Entries = append(day.Entries, row)
	}
	return data, err
}

// historyRows derives each row's id from its event, which has no id of its own. Equal events are numbered from the
// oldest, so a new one changes no other id (WEB-11.4).
func historyRows(entries []history.Entry) []historyRow {
	rows, counts := make([]historyRow, len(entries)), map[string]int{}
	for i, e := range entries {
		name := digest(rowID(e.At.UnixMicro(), e.Kind, e.Agent, e.Items, e.Queue, e.Repo, e.Branch, e.Reason))
		counts[name]++
		rows[i] = historyRow{e, rowID("event", name, counts[name])}
	}
	return rows
}

func dayName(at, now time.Time) string {
	switch date := at.Format(time.DateOnly); {
	case date == now.Format(time.DateOnly):
		return "Today"
	case date == now.AddDate(0, 0, -1).Format(time.DateOnly):
		return "Yesterday"
	case at.Year() == now.Year():
		return at.Format("Monday, Jan 2")
	}
	return at.Format("Monday, Jan 2 2006")
}

// branches returns the latest few branches that the events are about.
func (d historyData) branches() (branches []session.Upstream) {
	for _, day := range d.Days {
		for _, entry := range day.Entries {
			branch := session.Upstream{Repo: entry.Repo, Branch: entry.Branch}
			if entry.Repo != "" && len(branches) < maxBranches && !slices.Contains(branches, branch) {
				branches = append(branches, branch)
			}
		}
	}
	return branches
}

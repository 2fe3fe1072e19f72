package web

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// queueData is what the page of a queue shows, or the page of a search through all queues.
type queueData struct {
	Name          string
	Row           queueRow
	Known         bool   // it has items or scheduled messages
	Dead          string // the subscription whose dead letters the page lists; empty for all items
	Items         []app.ItemView
	Subscriptions []service.SubscriptionInfo
	Scheduled     []scheduledRow          // the soonest first
	Jobs          map[int][]jobs.Delivery // by index in Items, since due messages have no ids
	OmitsDue      bool                    // the page has no room for some due messages
	Older         int64                   // where the next page begins; 0 for none
	OlderMail     int64                   // like Older, for the messages that a search has found
	Seen          int                     // how many items the search has examined
	SearchedAll   bool                    // the search has examined all items
	Before        int64
	Names         []string // agents whose names a search found
	Queues        []string
	ID            int64  // the item whose id was searched for; 0 for none
	Subscribe     string // the command that subscribes to the queue
	Purge         string // the command that deletes the queue's items
}

func (s *server) fillQueue(r *http.Request, p *page) error {
	values := r.URL.Query()
	data := &queueData{Name: values.Get("name"), Dead: values.Get("dead"), SearchedAll: true}
	data.Before = queryInt(r, "before")
	p.Data = data

	if data.Name == "" {
		p.Title = "Search"
		state, err := s.loadAnySnapshot(r.Context(), p)
		if err != nil || p.Find == "" {
			return err
		}
		return s.search(r, p.Find, state, data)
	}

	read := s.loadSnapshot
	if p.Find != "" { // a search is slow enough without a fresh snapshot
		read = s.loadAnySnapshot
	}
	state, err := read(r.Context(), p)
	if err != nil {
		return err
	}

	p.Title = data.Name
	data.Subscribe = s.Command(service.NewSubscriptionCommand(state.Overview, data.Name)...)
	data.Purge = s.Command("purge", data.Name)
	if at := slices.IndexFunc(state.Rows, func(q queueRow) bool { return q.QueueStatus.Queue == data.Name }); at >= 0 {
		data.Known = true
		if data.Row, err = s.withJobBars(r.Context(), state.Overview, state.Rows[at]); err != nil {
			return err
		}
	}

	if isFirstPage := p.Find == "" && data.Dead == "" && data.Before == 0; isFirstPage {
		if data.Scheduled, err = s.readScheduled(r.Context(), data.Name); err != nil {
			return err
		}
	}
	return s.addItems(r.Context(), data, state, p.Find)
}

// addItems adds a page of a queue's items, with its subscriptions and what has become of the items in them.
func (s *server) addItems(ctx context.Context, data *queueData, state *snapshot, find string) error {
	found, err := s.readItems(ctx, data, find)
	if err != nil {
		return err
	}

	data.Items, data.Seen, data.OmitsDue = found.Items, found.Seen, found.OmitsDue
	data.Older, data.SearchedAll = found.Older, found.Older == 0 && !found.OmitsDue

	data.Subscriptions, data.Jobs = service.DescribeSubscriptions(state.Overview, state.Bounds, data.Name), map[int][]jobs.Delivery{}
	jobs, err := service.JobRows(ctx, s.Inbox, data.Items, "")
	if err != nil {
		return err
	}

	for i, job := range jobs {
		if len(job.Deliveries) > 0 {
			data.Jobs[i] = job.Deliveries
		}
	}
	return nil
}

// readItems reads the page of a queue's items, or of its dead letters. The item whose id is searched for comes first.
func (s *server) readItems(ctx context.Context, d *queueData, find string) (app.Page, error) {
	if d.Dead != "" {
		return s.readDeadLetters(ctx, d)
	}
	page, err := s.Inbox.Browse(ctx, app.Browse{Queue: d.Name, Before: d.Before, Find: find, Limit: maxRows, WithDue: true})
	if err != nil {
		return app.Page{}, err
	}

	if named := s.itemCalled(ctx, find); named.Queue == d.Name && d.Before == 0 {
		others := slices.DeleteFunc(page.Items, func(item app.ItemView) bool { return item.ID == named.ID })
		page.Items = append([]app.ItemView{named}, others...)
	}
	return page, nil
}

func (s *server) readDeadLetters(ctx context.Context, d *queueData) (app.Page, error) {
	request := app.List{Queue: d.Name, Parked: true, Subscription: d.Dead, Limit: maxRows + 1} // one more shows that there is an older page
	if d.Before != 0 {                                                                         // a list cannot begin in the middle
		request.Limit = -1
	}
	var page app.Page
	err := s.Inbox.List(ctx, request, func(item app.ItemView) error {
		if d.Before != 0 && item.ID >= d.Before {
			return nil
		}
		if page.Items = append(page.Items, item); len(page.Items) > maxRows {
			page.Items = page.Items[1:]
			page.Older = page.Items[0].ID
		}
		return nil
	})
	slices.Reverse(page.Items)
	return page, err
}

// itemCalled returns the item that a search term such as "#137" names, or the zero value if there is none.
func (s *server) itemCalled(ctx context.Context, text string) app.ItemView {
	id, err := strconv.ParseInt(strings.TrimPrefix(text, "#"), 10, 64)
	if err != nil {
		return app.ItemView{}
	}
	item, err := s.Inbox.Item(ctx, id)
	if err != nil {
		return app.ItemView{}
	}
	return item
}

// HasKeys reports whether any of the items has a key to show.
func (d *queueData) HasKeys() bool {
	return slices.ContainsFunc(d.Items, func(item app.ItemView) bool { return shownKey(item.Item) != "" })
}

// FirstSubscriptions returns as many subscriptions as the page describes.
func (d *queueData) FirstSubscriptions() []service.SubscriptionInfo {
	return d.Subscriptions[:min(len(d.Subscriptions), fewRows)]
}

// Acked reports whether any of the items has been acked, and no column of states shows that.
func (d *queueData) Acked() bool {
	return len(d.Jobs) == 0 && slices.ContainsFunc(d.Items, func(item app.ItemView) bool { return len(item.Acks) > 0 })
}

// search fills data with everything that matches text: the item with that id, names of agents and
// queues, messages, and other items. Messages and other items are paged separately. The URL
// parameter "in" restricts the search to messages ("mail") or to other items ("events") (WEB-6).
func (s *server) search(r *http.Request, text string, state *snapshot, data *queueData) error {
	data.ID = s.itemCalled(r.Context(), text).ID
	for _, a := range state.Status.Agents {
		if strings.Contains(a.Name, text) && len(data.Names) < maxRows {
			data.Names = append(data.Names, a.Name)
		}
	}
	for _, q := range state.Overview.Queues {
		if strings.Contains(q.Queue, text) && inbox.MailboxOwner(q.Queue) == "" && len(data.Queues) < maxRows {
			data.Queues = append(data.Queues, q.Queue)
		}
	}

	for _, kind := range []string{"mail", "events"} {
		if cmp.Or(r.FormValue("in"), kind) != kind {
			continue
		}
		found, err := s.Inbox.Search(r.Context(), app.Search{Text: text, Mail: kind == "mail", Before: data.Before, Limit: maxRows / 2})
		if err != nil {
			return err
		}

		data.Items = append(data.Items, found.Items...)
		data.Seen += found.Seen
		data.SearchedAll = data.SearchedAll && found.Older == 0
		if kind == "mail" {
			data.OlderMail = found.Older
		} else {
			data.Older = found.Older
		}
	}
	return nil
}

package web

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/source"
	"github.com/tundish-go/tundish/internal/domain/tracking"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// queueData is what the page of a queue shows, or the page of a search through all queues.
type queueData struct {
	Name          string
	Row           queueRow
	Known         bool
	Items         []app.ItemView
	Subscriptions []service.SubscriptionInfo
	Jobs          map[int64][]tracking.Delivery // by item
	Older         int64                         // where the next page begins; 0 for none
	OlderMail     int64                         // like Older, for the messages that a search has found
	Seen          int                           // how many items the search has examined
	SearchedAll   bool                          // the search has examined all items
	Before        int64
	Names         []string // agents whose names a search found
	Queues        []string
	ID            int64  // the item whose id was searched for; 0 for none
	Subscribe     string // the command that subscribes to the queue
	Purge         string // the command that deletes the queue's items
}

func (s *server) fillQueue(r *http.Request, p *page) error {
	values := r.URL.Query()
	data := &queueData{Name: values.Get("name"), SearchedAll: true}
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

	found, err := s.Inbox.Browse(r.Context(), app.Browse{Queue: data.Name, Before: data.Before, Find: p.Find, Limit: maxRows})
	if err != nil {
		return err
	}

	data.Items, data.Seen = found.Items, found.Seen
	data.Older, data.SearchedAll = found.Older, found.Older == 0

	data.Subscriptions, data.Jobs = service.DescribeSubscriptions(state.Overview, state.Bounds, data.Name), map[int64][]tracking.Delivery{}
	jobs, err := service.JobRows(r.Context(), s.Inbox, data.Items, "")
	if err != nil {
		return err
	}

	for _, job := range jobs {
		if len(job.Deliveries) > 0 {
			data.Jobs[job.ID] = job.Deliveries
		}
	}
	return nil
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
	if id, err := strconv.ParseInt(strings.TrimPrefix(text, "#"), 10, 64); err == nil {
		if _, err := s.Inbox.Item(r.Context(), id); err == nil {
			data.ID = id
		}
	}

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

// maxPayload is how much of a payload a page shows, in bytes. The whole can be downloaded.
const maxPayload = 64 << 10

// itemData is what the page of an item shows.
type itemData struct {
	app.Story
	Letter       *app.Letter
	IsFromSource bool   // nobody would read an answer
	News         string // the text of news of a branch, or of an answer of tundish ci
	Text         string // the payload
	Size         int
	Cut          bool
	Happened     []event             // the oldest first
	Deliveries   []tracking.Delivery // those that reject the item come last
	More         int                 // the number of deliveries that are left out
}

// event is one line in the history of an item.
type event struct {
	At    int64
	Text  string
	Who   string
	Note  string
	Lease *inbox.Lease // set if the user can release or unpark the item
}

func (s *server) fillItem(r *http.Request, p *page) error {
	story, err := s.readStory(r)
	if err != nil {
		return err
	}
	if _, err := s.loadAnySnapshot(r.Context(), p); err != nil {
		return err
	}
	p.Title = "#" + strconv.FormatInt(story.ID, 10)
	data := &itemData{Story: story, Size: len(story.Payload)}
	if l := messageOf(story.Item); l.ID != 0 {
		data.Letter, data.IsFromSource = &l, source.HasSent(story.Item)
	} else if len(story.Payload) <= maxPayload {
		data.News = service.TextOf(story.Item)
	}
	data.Text, data.Cut = formatPayload(story.Payload)
	begin := event{At: story.CreatedAt, Text: "published"}
	if data.Letter != nil {
		begin = event{At: cmp.Or(data.Letter.SentAt, story.CreatedAt), Text: "written by", Who: data.Letter.From}
	}
	data.Happened = append(itemEvents(story, s.Now()), begin)
	slices.SortStableFunc(data.Happened, func(a, b event) int { return cmp.Compare(a.At, b.At) })
	p.Data = data

	deliveries, err := service.Deliveries(r.Context(), s.Inbox, story.Item)
	isRejected := func(d tracking.Delivery) bool { return d.State == tracking.Rejected }
	rejected := slices.DeleteFunc(slices.Clone(deliveries), func(d tracking.Delivery) bool { return !isRejected(d) })
	deliveries = append(slices.DeleteFunc(deliveries, isRejected), rejected...)
	data.Deliveries = deliveries[:min(len(deliveries), fewRows)]
	data.More = len(deliveries) - len(data.Deliveries)
	return err
}

func (s *server) readStory(r *http.Request) (app.Story, error) {
	text := r.URL.Query().Get("id")
	id, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return app.Story{}, &domain.Error{Code: domain.Invalid, Text: strconv.Quote(domain.Shorten(text)) + " is not the id of an item"}
	}
	return s.Inbox.Story(r.Context(), id)
}

// itemEvents returns the events for an item's acks, failures and leases.
func itemEvents(story app.Story, now time.Time) (all []event) {
	for _, ack := range story.Acks {
		all = append(all, event{At: ack.At, Text: "acked in " + ack.Subscription + " by", Who: ack.Owner, Note: ack.Note})
	}
	for _, f := range story.Failures {
		all = append(all, event{At: f.At, Text: "attempt " + toString(f.Attempt) + " failed in " + f.Subscription, Note: f.Error})
	}

	for _, l := range story.Leases {
		tries := humanize.Count(l.Attempts, "attempt")
		switch {
		case l.Parked:
			all = append(all, event{At: l.Until, Text: "dead in " + l.Subscription + " after " + tries, Lease: &l})
		case l.Held(now.Unix()):
			all = append(all, event{At: l.Granted, Text: "leased to " + l.Owner + " in " + l.Subscription + " (" + tries + "), until " + humanize.Clock(l.Until, now), Lease: &l})
		default:
			all = append(all, event{At: l.Granted, Text: "given back in " + l.Subscription + " after " + tries})
		}
	}
	return all
}

// formatPayload returns a string as its text, and other payloads as indented JSON where possible. cut reports that it is
// longer than maxPayload, and that text is only its beginning.
func formatPayload(payload []byte) (text string, cut bool) {
	if text, _ := humanize.StringOf(payload, maxPayload); strings.TrimSpace(text) != "" {
		return text, len(payload) > maxPayload
	}
	if len(payload) > maxPayload {
		return strings.ToValidUTF8(string(payload[:maxPayload]), ""), true
	}
	var b bytes.Buffer
	if !json.Valid(payload) || humanize.WriteJSON(&b, payload) != nil || b.Len() > 16*maxPayload { // deep nesting makes it very long
		return strings.ToValidUTF8(string(payload), "\uFFFD"), false
	}
	return b.String(), false
}

// servePayload serves an item's whole payload as a download.
func (s *server) servePayload(w http.ResponseWriter, r *http.Request) {
	story, err := s.readStory(r)
	if err != nil {
		s.renderError(w, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Disposition", `attachment; filename="tundish-`+strconv.FormatInt(story.ID, 10)+`.json"`)
	_, _ = w.Write(story.Payload)
}

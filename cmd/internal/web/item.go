package web

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// maxPayload is how much of a payload a page shows, in bytes. The whole can be downloaded.
const maxPayload = 64 << 10

// itemData is what the page of an item shows.
type itemData struct {
	app.Story
	Letter         *app.Letter
	Answers        []app.Letter // to Letter
	Title          string       // of a job; empty for other items
	IsFromSource   bool         // nobody would read an answer
	News           string       // the text of news of a branch, or of an answer of tundish ci
	Text           string       // the payload
	Size           int
	Cut            bool
	Happened       []event                  // the oldest first
	Deliveries     []jobs.Delivery          // those that reject the item come last
	BySubscription map[string]jobs.Delivery // all deliveries, including those that are left out
	More           int                      // the number of deliveries that are left out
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
	if messageOf(story.Item).ID != 0 {
		if err := s.addMessage(r.Context(), data); err != nil {
			return err
		}
	} else if len(story.Payload) <= maxPayload {
		data.News = service.TextOf(story.Item)
	}
	data.Text, data.Cut = formatPayload(story.Payload)

	begin := event{At: story.CreatedAt, Text: "published"}
	if data.Letter != nil {
		begin = event{At: cmp.Or(data.Letter.SentAt, story.CreatedAt), Text: "written by", Who: data.Letter.From}
	}
	later := itemEvents(story, s.Now())
	slices.SortStableFunc(later, func(a, b event) int { return cmp.Compare(a.At, b.At) })
	data.Happened = append([]event{begin}, later...)
	p.Data = data

	deliveries, err := service.Deliveries(r.Context(), s.Inbox, story.Item)
	if err != nil {
		return err
	}
	_, isTask := service.TaskTitle(story.Item)
	if isTask || data.Letter == nil && slices.ContainsFunc(deliveries, func(d jobs.Delivery) bool { return d.IsJob }) {
		data.Title = service.ItemSummary(story.Item)
		p.Title += " " + humanize.OneLine(data.Title, maxQuotedBytes)
	}
	data.addDeliveries(deliveries)
	return nil
}

func (d *itemData) addDeliveries(deliveries []jobs.Delivery) {
	d.BySubscription = map[string]jobs.Delivery{}
	for _, one := range deliveries {
		d.BySubscription[one.Subscription] = one
	}

	isRejected := func(d jobs.Delivery) bool { return d.State == jobs.Rejected }
	rejected := slices.DeleteFunc(slices.Clone(deliveries), func(d jobs.Delivery) bool { return !isRejected(d) })
	deliveries = append(slices.DeleteFunc(deliveries, isRejected), rejected...)
	d.Deliveries = deliveries[:min(len(deliveries), fewRows)]
	d.More = len(deliveries) - len(d.Deliveries)
}

// addMessage adds what only a message has: its state and its answers (WEB-9.5).
func (s *server) addMessage(ctx context.Context, d *itemData) error {
	l, err := s.readMessage(ctx, d.ID)
	if err != nil {
		return err
	}
	answers, err := service.Answers(ctx, s.Inbox, d.ID)
	if err != nil {
		return err
	}

	d.Letter, d.IsFromSource = &l, source.HasSent(d.Item)
	for _, answer := range answers {
		d.Answers = append(d.Answers, messageOf(answer))
	}
	return nil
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
	all = append(failureEvents(story.History), all...)

	for _, l := range story.Leases {
		tries := humanize.Count(l.Attempts, "attempt")
		switch {
		case l.Parked:
			all = append(all, event{At: l.Until, Text: "dead in " + l.Subscription + " after " + tries, Lease: &l})
		case l.Held(now.Unix()):
			all = append(all, event{At: l.Granted, Text: "leased to " + l.Owner + " in " + l.Subscription + " (" + tries + "), until " + humanize.Clock(l.Until, now), Lease: &l})
		case l.Attempts == 0:
			all = append(all, event{At: l.Granted, Text: "waiting again in " + l.Subscription + ", with all of its attempts"})
		case l.Owner == "": // a lost lease keeps its owner, and is among the failures
			all = append(all, event{At: l.Granted, Text: "given back in " + l.Subscription + " after " + tries})
		}
	}
	return all
}

// failureEvents returns an event for each failure that a history has kept (WEB-1.8).
func failureEvents(history inbox.History) (all []event) {
	previous := map[string]int64{} // the number of the last failure, by subscription
	for _, f := range history {
		if dropped := f.Number - previous[f.Subscription] - 1; dropped > 0 {
			all = append(all, event{At: f.At, Text: "the history leaves out " + humanize.Count(dropped, "failure") + " in " + f.Subscription})
		}
		previous[f.Subscription] = f.Number

		attempt := fmt.Sprint("attempt ", f.Attempt)
		if hasSeveralRounds := f.RoundEnded || f.Round > 1; hasSeveralRounds {
			attempt += fmt.Sprint(" of round ", f.Round)
		}
		text := attempt + " " + failureVerb(f.Kind) + " in " + f.Subscription
		if f.Owner != "" {
			text += ", run by"
		}
		all = append(all, event{At: f.At, Text: text, Who: f.Owner, Note: f.Error})
	}
	return all
}

func failureVerb(kind inbox.FailureKind) string {
	switch kind {
	case inbox.Postponed:
		return "was postponed"
	case inbox.LeaseLost:
		return "lost its lease"
	}
	return "failed"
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

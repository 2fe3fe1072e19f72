package service

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/history"
	"github.com/tundish-go/tundish/internal/session/records"
)

// HistoryQuery selects a part of the history. Its times are whole seconds by this machine's clock.
type HistoryQuery struct {
	Agent         string    // empty for all
	Since, Before time.Time // zero for no bound
	Limit         int       // of the newest entries, which the rest of a second may exceed; 0 for all
}

// History is a part of what has happened.
type History struct {
	Entries []history.Entry // the oldest first, with times in the zone of the service's clock
	Older   time.Time       // Before of the part that precedes it; zero if the limit has left out nothing
}

const (
	// recordDelay is how far the times of an item and of its event may be apart.
	recordDelay = time.Minute
	// itemsPerRead is how many items one read of the inbox takes at most.
	itemsPerRead = 200
)

// History joins the stored events with the messages and the news that the inbox holds (LOG-1). Its
// cost depends on the part that is asked for, and not on what came before (LOG-5).
func (s *Service) History(ctx context.Context, q HistoryQuery) (History, error) {
	r := &historyReader{service: s, query: q, mail: map[int64]history.Mail{}, created: map[int64]time.Time{}, news: map[int64]history.Event{}}
	if err := r.measureSkew(ctx); err != nil {
		return History{}, err
	}
	stored := r.storedEvents()
	items, err := r.messages(ctx)
	if err != nil {
		return History{}, err
	}
	news, err := r.unrecordedNews(ctx)
	if err != nil {
		return History{}, err
	}

	all := history.Merge(stored, append(items, news...))
	part := History{Entries: history.Newest(all, q.Limit)}
	if len(part.Entries) < len(all) {
		part.Older = part.Entries[0].At.Truncate(time.Second)
	}
	part.Entries = history.Condense(part.Entries)
	zone := s.options.Now().Location()
	for i := range part.Entries {
		entry := &part.Entries[i]
		entry.At = entry.At.In(zone)
		if err := r.addMail(ctx, entry); err != nil {
			return History{}, err
		}
	}
	return part, nil
}

// historyReader is the state of one call of History.
type historyReader struct {
	service *Service
	query   HistoryQuery
	skew    time.Duration // by which a server's clock is ahead of this machine's

	// These are by the id of an item.
	mail    map[int64]history.Mail
	created map[int64]time.Time
	news    map[int64]history.Event // the event that the poller has recorded for it
}

func (r *historyReader) measureSkew(ctx context.Context) error {
	if !r.service.db.isServer {
		return nil
	}
	now, err := r.service.Inbox.Now(ctx)
	if skew := time.Duration(now-time.Now().Unix()) * time.Second; skew.Abs() > time.Second {
		r.skew = skew
	}
	return err
}

// timeOf converts a time of the inbox.
func (r *historyReader) timeOf(seconds int64) time.Time { return time.Unix(seconds, 0).Add(-r.skew) }

// isInRange reports whether a time is in the query's range.
func (r *historyReader) isInRange(at time.Time) bool {
	return !at.Before(r.query.Since) && (r.query.Before.IsZero() || at.Before(r.query.Before))
}

// hasEnough reports whether a source has given enough entries, the newest first. It must give more than
// the limit, and go on until a second is complete. Spare allows for a source that is not quite in order.
func (r *historyReader) hasEnough(entries []history.Entry, spare int) bool {
	limit, count := r.query.Limit, len(entries)
	return limit > 0 && count > limit+spare && entries[count-1-spare].At.Unix() != entries[limit-1].At.Unix()
}

// storedEvents returns the events of the file in the order in which they were stored. It reads a
// little beyond Before, to find the events of the last items.
func (r *historyReader) storedEvents() (entries []history.Entry) {
	query := records.EventQuery{Since: r.query.Since, Agent: r.query.Agent}
	if !r.query.Before.IsZero() {
		query.Before = r.query.Before.Add(recordDelay)
	}
	for event := range r.service.Sessions.Records.Events(query) {
		if event.Kind.IsAboutBranch() && len(event.Items) > 0 {
			r.news[event.Items[0]] = event
		}
		if r.isInRange(event.At) {
			entries = append(entries, history.Entry{Event: event})
		}
		if r.hasEnough(entries, records.MaxDisorder) {
			break
		}
	}
	slices.Reverse(entries)
	return entries
}

// readSize returns how many items to ask for at a time.
func (r *historyReader) readSize() int {
	if r.query.Limit > 0 && r.query.Before.IsZero() {
		return min(r.query.Limit+1, itemsPerRead)
	}
	return itemsPerRead
}

// messages returns those that the query's agent has sent or got.
func (r *historyReader) messages(ctx context.Context) (entries []history.Entry, err error) {
	part := app.Conversation{Who: r.query.Agent, Limit: r.readSize()}
	for {
		thread, err := r.service.Inbox.Conversation(ctx, part)
		if err != nil {
			return nil, err
		}
		for _, letter := range slices.Backward(thread.Letters) {
			at := r.timeOf(letter.At)
			if at.Before(r.query.Since) || r.hasEnough(entries, 0) {
				return entries, nil
			}
			r.mail[letter.ID], r.created[letter.ID] = mailOfMessage(letter), at
			if r.isInRange(at) {
				entries = append(entries, history.Entry{Event: history.Event{At: at, Kind: history.Message, Agent: letter.From, Items: []int64{letter.ID}}})
			}
		}
		if part.Before = thread.Older; part.Before == 0 || r.hasEnough(entries, 0) {
			return entries, nil
		}
	}
}

// unrecordedNews returns the items of the poller that have no event here, because an earlier release
// or another user has published them. They belong to no agent.
func (r *historyReader) unrecordedNews(ctx context.Context) (entries []history.Entry, err error) {
	if r.query.Agent != "" {
		return nil, nil
	}
	var all []history.Entry // also those with an event, which count toward the limit
	part := app.Browse{Queue: inbox.WatchQueue, Limit: r.readSize()}
	for {
		page, err := r.service.Inbox.Browse(ctx, part)
		if err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			at := r.timeOf(item.CreatedAt)
			if at.Before(r.query.Since) || r.hasEnough(all, 0) {
				return entries, nil
			}
			news := r.remember(item.Item)
			if news.Kind == "" || !r.isInRange(at) {
				continue
			}
			event := history.OfNews(item.ID, news.Kind)
			event.At, event.Repo, event.Branch, event.Commit, event.Pull = at, news.Repo, news.Branch, news.SHA, news.Pull
			all = append(all, history.Entry{Event: event})
			if recorded, found := r.news[item.ID]; !found || !r.existedAt(item.ID, recorded.At) {
				entries = append(entries, history.Entry{Event: event})
			}
		}
		if part.Before = page.Older; part.Before == 0 || r.hasEnough(all, 0) {
			return entries, nil
		}
	}
}

// remember keeps what the history says of an item. It returns the payload if that is the poller's.
func (r *historyReader) remember(item inbox.Item) (news forge.Mail) {
	mail := history.Mail{ID: item.ID, Queue: item.Queue}
	message, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
	switch {
	case isMessage:
		mail = mailOfMessage(app.Letter{Message: message, ID: item.ID, To: inbox.MailboxOwner(item.Queue)})
	case item.Queue == inbox.WatchQueue && json.Unmarshal(item.Payload, &news) == nil && news.Kind != "":
		mail.NewsKind, mail.Branch, mail.Text = news.Kind, news.Branch, news.Text
	case json.Unmarshal(item.Payload, &mail.Text) != nil: // the answer to tundish ci is a string
		mail.Text, news = Summary(item.Payload), forge.Mail{}
	}
	r.mail[item.ID], r.created[item.ID] = mail, r.timeOf(item.CreatedAt)
	return news
}

func mailOfMessage(l app.Letter) history.Mail {
	queue, _ := inbox.Mailbox(l.To) // the letter is in it
	return history.Mail{ID: l.ID, Queue: queue, Text: l.Text, From: l.From, To: l.To, Re: l.Re, Asks: l.Until != 0, Unread: l.Unread}
}

// existedAt reports whether the inbox has an item, and had it at a time. A new database counts from 1
// again, so a later item may have the id of the one that an event means.
func (r *historyReader) existedAt(id int64, at time.Time) bool {
	created, found := r.created[id]
	return found && !created.After(at.Add(recordDelay))
}

// addMail gives an entry the items that its sentence describes.
func (r *historyReader) addMail(ctx context.Context, entry *history.Entry) error {
	for _, id := range entry.Items[:min(len(entry.Items), history.NamedItems)] {
		if _, known := r.mail[id]; !known {
			item, err := r.service.Inbox.Item(ctx, id)
			if err == nil {
				r.remember(item.Item)
			} else if domain.CodeOf(err) != domain.NotFound {
				return err
			}
		}

		mail := r.mail[id]
		if !r.existedAt(id, entry.At) {
			mail = history.Mail{ID: id}
		}
		// Only its event says what an item was that is gone, and that one in a mailbox is an answer.
		if news, isNews := r.news[id]; isNews && mail.NewsKind == "" && mail.From == "" {
			mail.NewsKind, mail.Branch = news.Reason, news.Branch
		}
		entry.Mail = append(entry.Mail, mail)
	}
	return nil
}

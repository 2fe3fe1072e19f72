package app

import (
	"bytes"
	"context"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Search selects items of all queues by a text in their payload or key, whatever its case.
type Search struct {
	Text   string
	Mail   bool  // search the mailboxes; otherwise, all other queues
	Before int64 // only items with a lower id; 0 for all
	Limit  int   // of the items on the page; 0 means no limit
}

// A search reads so many items or bytes before it looks at the clock. So it finds recent items
// on a busy machine too.
const (
	searchItems = 500
	searchBytes = 1 << 20
	searchTime  = 20 * time.Millisecond // the web page runs two searches
)

// Search reads a page of results, the newest first. Like Browse, it ends early if it takes too
// long. Mail is searched by itself, so that no number of events hides a message (WEB-6).
func (in *Inbox) Search(ctx context.Context, s Search) (page Page, err error) {
	var query storage.ItemQuery
	if s.Mail {
		query = mailboxQuery("")
	}
	begun, matches := in.clock.Elapsed(), textMatcher(s.Text)
	err = in.viewFinder(ctx, func(r finder) error {
		page = Page{}
		items, size := 0, 0
		visit := func(item inbox.Item) (bool, error) {
			spent := (items >= searchItems || size >= searchBytes) && in.clock.Elapsed()-begun > searchTime
			if spent || items == browseItems || s.Limit > 0 && len(page.Items) == s.Limit {
				page.Older = item.ID + 1
				return false, nil
			}
			items, size = items+1, size+len(item.Payload)
			if s.Mail == (inbox.MailboxOwner(item.Queue) != "") {
				page.Seen++
				if matches(item) {
					page.Items = append(page.Items, ItemView{Item: item})
				}
			}
			return true, nil
		}
		if err := scanBack(r, query, s.Before, visit); err != nil {
			return err
		}
		return page.addAcks(r)
	})
	return page, err
}

// scanBack calls yield for the selected items with an id below before, or for all if that is 0.
func scanBack(r finder, query storage.ItemQuery, before int64, yield func(inbox.Item) (bool, error)) error {
	for more := true; more && before != 1; {
		query.Through, query.Limit = max(0, before-1), searchItems+1 // the last one may end the search
		ids, err := r.ItemIDs(query)
		if err != nil || len(ids) == 0 {
			return err
		}
		err = r.ScanItems(ids, "", func(item inbox.Item) (_ bool, err error) {
			more, err = yield(item)
			return more, err
		})
		if err != nil {
			return err
		}
		before = ids[len(ids)-1]
	}
	return nil
}

// textMatcher returns a test for a text in an item. In a string of a payload, its quotes and
// backslashes are escaped.
func textMatcher(text string) func(inbox.Item) bool {
	if text == "" {
		return func(inbox.Item) bool { return true }
	}
	text = strings.ToLower(text)
	plain, escaped := []byte(text), []byte(strings.NewReplacer(`"`, `\"`, `\`, `\\`).Replace(text))
	return func(item inbox.Item) bool {
		payload := bytes.ToLower(item.Payload)
		return bytes.Contains(payload, plain) || bytes.Contains(payload, escaped) || item.Key != nil && strings.Contains(strings.ToLower(*item.Key), text)
	}
}

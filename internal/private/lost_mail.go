package private

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
)

// LostMail is the part of [Inbox] for items that a pull has printed, but that have not reached their reader.
type LostMail interface {
	// SetUnread makes the items of some pulls unread or read again, in one transaction. Repeating that changes nothing.
	// isCurrent runs under the write lock, and cancels the change if it returns false.
	//
	// A subscriber with a position of its own cannot get an item again without the later ones. So the items of a pull
	// stay read if that position has passed another item since. isOvertaken says so for each pull. The counts of a
	// lost pull are reported again, and its items that are gone count as dropped (RCPT-4.1).
	SetUnread(ctx context.Context, pulls []PastPull, isCurrent func() bool) (isOvertaken []bool, err error)

	// Reread returns what a pull would print now for items that are read, and changes nothing. It leaves out those that
	// are gone, unread, expired or replaced (RCPT-4.7).
	Reread(ctx context.Context, request Reread) (inbox.Plan, []inbox.Item, error)

	// FindLostMailWith makes the inbox call find before it counts, withdraws, purges or skips unread items, and outside
	// of any transaction. Call it before the inbox is used.
	FindLostMailWith(find func(context.Context))
}

// PastPull is what a pull has delivered from one subscription that grants no leases.
type PastPull struct {
	Subscription, Subscriber string
	Items                    []int64      // ascending, and not empty
	Through                  int64        // the position after the pull
	Counts                   inbox.Counts // what its status line has reported
	IsLost                   bool         // the items are to become unread, and not read
}

// Reread is the request for [LostMail.Reread]. Its other fields are as in app.Pull.
type Reread struct {
	Items         []int64 // ascending
	Subscriber    string
	Also          []string
	SkipsAnswered bool // leave out the messages that their recipient has replied to or acked
	Wants         func(inbox.Subscription) bool
	MaxBytes      int // of each item's text
	Program       string
}

package app

import "github.com/tundish-go/tundish/domain/inbox"

// These types are the JSON results printed by commands with --json and returned by tundish rpc methods (VIEW-2, RPC-1).
type (
	// StatusRow is the status line of a subscription in a pull.
	StatusRow struct {
		Subscription string `json:"subscription"`
		Subscriber   string `json:"subscriber"`
		Queue        string `json:"queue"`
		Delivered    int64  `json:"delivered"`
		More         bool   `json:"more"`
		Unacked      int64  `json:"unacked"`
		Parked       int64  `json:"parked"`
		Errors       int64  `json:"errors"`
		Dropped      int64  `json:"dropped"`
		Lease        int64  `json:"lease"` // seconds
	}
	// NackRow is an item that was released for another attempt.
	NackRow struct {
		Item         int64  `json:"item"`
		Subscription string `json:"subscription"`
		Nacked       bool   `json:"nacked"` // always true
		Attempts     int64  `json:"attempts"`
		Parked       bool   `json:"parked"`
		Until        int64  `json:"until,omitempty"` // Unix time from which it can be pulled again
	}
	// ExtendRow is an item whose lease has a new expiry time.
	ExtendRow struct {
		Item         int64  `json:"item"`
		Subscription string `json:"subscription"`
		Extended     bool   `json:"extended"` // always true
		Until        int64  `json:"until"`    // Unix seconds
	}
)

// RowOf returns the status line of a batch.
func RowOf(b inbox.Batch) StatusRow {
	s := b.Status
	return StatusRow{
		s.Subscription, s.Subscriber, b.Subscription.Rules.Queue, s.Delivered, s.More, s.Unacked,
		s.Counts.Parked, s.Counts.Errors, s.Counts.Dropped, s.Lease,
	}
}

// Row returns the result in the form in which it is printed.
func (n Nacked) Row() NackRow {
	return NackRow{n.Item, n.Subscription, true, n.Attempts, n.Parked, n.Until}
}

// Row returns the result in the form in which it is printed.
func (e Extended) Row() ExtendRow { return ExtendRow{e.Item, e.Subscription, true, e.Until} }

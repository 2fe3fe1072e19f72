package rest

import (
	"net/http"
	"time"
)

// budget paces requests so that enough of the rate limit is left for the user's other programs, which
// share it (WATCH-4). It works like a debt: each request that counts against the limit costs a
// span of time, and the debt shrinks as time passes. The value is the Unix millisecond at which the
// debt will be zero.
type budget int64

// isOverdrawn reports whether the debt exceeds the credit, so that the next round must wait. A debt
// of more than a window beyond that can only come from a wrong clock, and is ignored.
func (b *budget) isOverdrawn(limits Limits, now time.Time) bool {
	debt := time.UnixMilli(int64(*b)).Sub(now)
	return debt > limits.Credit && debt <= limits.Credit+limits.Window
}

// HasSpareRequests reports whether the rate limit leaves room for polls that are not urgent, which
// is while at least half of the budget's credit is left. Stopping those polls early ensures that
// they never cause a whole round to be skipped.
func (c *Client) HasSpareRequests() bool {
	return !c.memory.Budget.isOverdrawn(c.dialect.Limits, c.Now().Add(-c.dialect.Limits.Credit/2))
}

// charge adds the price of a response to the budget. The price rises as the
// remaining limit falls, so that requests are sent at no more than half the rate that would exhaust
// the limit before it resets.
func (b *budget) charge(limits Limits, resp *http.Response, now time.Time) {
	limit, _ := limits.header(resp, "Limit")
	isFree := resp.StatusCode == http.StatusNotModified && limits.IsUnchangedFree
	if limit <= 0 || isFree {
		return
	}
	remaining, _ := limits.header(resp, "Remaining")
	reset, _ := limits.header(resp, "Reset")
	untilReset := min(max(0, time.Unix(reset, 0).Sub(serverTime(resp, now))), limits.Window)
	usualPrice := limits.Window / time.Duration(limit) * 100 / time.Duration(limits.SharePercent)
	scarcityPrice := 2 * untilReset / time.Duration(max(1, remaining))
	price := max(usualPrice, scarcityPrice)
	paidOffAt := max(int64(*b), now.UnixMilli()) + price.Milliseconds()
	*b = budget(min(paidOffAt, now.Add(untilReset+limits.Credit).UnixMilli()))
}

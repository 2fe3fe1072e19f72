package github

import (
	"net/http"
	"strconv"
	"time"

	gh "github.com/google/go-github/v93/github"
)

const (
	// ownShare is the percentage of the hourly rate limit that tundish allows itself. Even with the
	// credit and one more round, it uses less than half of the limit.
	ownShare = 38
	// credit is how far into the future the budget may be spent, so that a burst of requests causes
	// no delay.
	credit = 10 * time.Minute
)

// budget paces requests so that the user's gh, which shares the rate limit, keeps enough of it
// (WATCH-4). Each request that counts against the limit has a price in time. The value is the Unix
// millisecond at which all requests so far will be paid off.
type budget int64

// isOverdrawn reports whether the debt exceeds the credit, so that the next round must wait. A debt
// of more than an hour beyond that can only come from a wrong clock, and is ignored.
func (b *budget) isOverdrawn(now time.Time) bool {
	debt := time.UnixMilli(int64(*b)).Sub(now)
	return debt > credit && debt <= credit+time.Hour
}

// HasSpareRequests reports whether at least half of the credit is left. Polls that are not urgent
// stop when it is false, so that they never cause a whole round to be skipped.
func (c *Client) HasSpareRequests() bool {
	return !c.memory.Budget.isOverdrawn(c.Now().Add(-credit / 2))
}

// charge adds the price of a response to the budget. A 304 is free. The price rises as the
// remaining limit falls, so that requests are sent at no more than half the rate that would exhaust
// the limit before it resets.
func (b *budget) charge(resp *http.Response, now time.Time) {
	hourlyLimit, remaining := headerInt(resp, gh.HeaderRateLimit), headerInt(resp, gh.HeaderRateRemaining)
	if hourlyLimit <= 0 || resp.StatusCode == http.StatusNotModified {
		return
	}
	window := min(max(0, time.Unix(headerInt(resp, gh.HeaderRateReset), 0).Sub(serverTime(resp, now))), time.Hour)
	usualPrice := time.Hour / time.Duration(hourlyLimit) * 100 / ownShare
	scarcityPrice := 2 * window / time.Duration(max(1, remaining))
	price := max(usualPrice, scarcityPrice)
	paidOffAt := max(int64(*b), now.UnixMilli()) + price.Milliseconds()
	*b = budget(min(paidOffAt, now.Add(window+credit).UnixMilli()))
}

// headerInt returns the value of a numeric header, or 0 if it is missing.
func headerInt(resp *http.Response, header string) int64 {
	n, _ := strconv.ParseInt(resp.Header.Get(header), 10, 64)
	return n
}

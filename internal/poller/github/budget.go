package github

import (
	"net/http"
	"strconv"
	"time"

	gh "github.com/google/go-github/v93/github"
)

const (
	// ownShare is the percentage of the hourly limit that is earned in an hour. With the credit
	// and one more round, that is less than half.
	ownShare = 38
	// credit is how far ahead requests may be paid for, so that a burst slows nothing down.
	credit = 10 * time.Minute
)

// budget leaves requests to the user's gh, which shares the limit. Each one that counts is paid for
// with time, and the budget is the Unix millisecond at which all are paid (WATCH-4).
type budget int64

// isOverdrawn reports whether the next round has to wait. A debt of hours comes from a wrong clock.
func (b *budget) isOverdrawn(now time.Time) bool {
	debt := time.UnixMilli(int64(*b)).Sub(now)
	return debt > credit && debt <= credit+time.Hour
}

// HasSpareRequests reports whether half of the credit is left. Polls that can wait stop there, so
// that they never cause a round to be left out.
func (c *Client) HasSpareRequests() bool {
	return !c.memory.Budget.isOverdrawn(c.Now().Add(-credit / 2))
}

// charge pays for an answer. The price rises as the remainder falls: requests go at half the rate
// that would use it up before the limit is renewed.
func (b *budget) charge(resp *http.Response, now time.Time) {
	hourlyLimit, remaining := headerInt(resp, gh.HeaderRateLimit), headerInt(resp, gh.HeaderRateRemaining)
	if hourlyLimit <= 0 || resp.StatusCode == http.StatusNotModified {
		return
	}
	window := min(max(0, time.Unix(headerInt(resp, gh.HeaderRateReset), 0).Sub(serverTime(resp, now))), time.Hour)
	price := max(time.Hour/time.Duration(hourlyLimit)*100/ownShare, 2*window/time.Duration(max(1, remaining)))
	paid := max(int64(*b), now.UnixMilli()) + price.Milliseconds()
	*b = budget(min(paid, now.Add(window+credit).UnixMilli()))
}

// headerInt returns 0 for a header that is missing.
func headerInt(resp *http.Response, header string) int64 {
	n, _ := strconv.ParseInt(resp.Header.Get(header), 10, 64)
	return n
}

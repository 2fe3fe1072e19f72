package rest

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// maxWait caps the wait for a rate limit, so that a wrong header or clock cannot stop the poller forever.
const maxWait = 24 * time.Hour

// Limits describes the rate limits of a forge, and how much of them tundish allows itself. The rest is left
// to the user's other programs.
type Limits struct {
	PerMinute int // the most requests in any minute, whatever the server announces

	// The server announces its limit for a Window in the headers Limit, Remaining and Reset, after HeaderPrefix.
	HeaderPrefix    string
	Window          time.Duration
	IsUnchangedFree bool // a 304 does not count against that limit
	// SharePercent is the part of that limit that tundish uses in the long run. Credit is how far it may run
	// ahead of that before polling pauses, which lets a burst of requests through without delay.
	SharePercent int
	Credit       time.Duration
}

// header returns the value of one of the three numeric headers. ok is false if it is missing.
func (l Limits) header(resp *http.Response, name string) (value int64, ok bool) {
	value, err := strconv.ParseInt(resp.Header.Get(l.HeaderPrefix+name), 10, 64)
	return value, err == nil
}

// rateLimit records until when the server has told the client to send no requests.
type rateLimit struct {
	Until   int64 `json:"until"`             // Unix seconds
	Strikes int   `json:"strikes,omitempty"` // consecutive refusals that did not say how long to wait
}

// isActive reports whether the wait is still running. A wait beyond maxWait can only come from a
// wrong clock, and is ignored.
func (l *rateLimit) isActive(now time.Time) bool {
	left := time.Unix(l.Until, 0).Sub(now)
	return left > 0 && left <= maxWait+time.Second
}

// observe updates the wait from a response, and reports whether a rate limit refused the request.
// If the server names no time, the wait starts at one minute and doubles with each refusal.
func (l *rateLimit) observe(limits Limits, resp *http.Response, failure []byte, now time.Time) (refused bool) {
	wait := limits.announcedWait(resp, now)
	isRateLimit403 := resp.StatusCode == http.StatusForbidden && (wait > 0 || mentionsRateLimit(failure))
	refused = resp.StatusCode == http.StatusTooManyRequests || isRateLimit403
	if refused && wait <= 0 {
		wait = time.Minute << min(l.Strikes, 5)
		l.Strikes++
	} else if l.Strikes > 0 && now.Unix() > l.Until+60 { // a single success does not prove that the limit is over
		l.Strikes = 0
	}
	if wait > 0 {
		l.Until = now.Add(min(wait, maxWait) + time.Second - 1).Unix() // rounded up to a whole second
	}
	return refused
}

// serverTime returns the time by the server's clock, as ours may differ.
func serverTime(resp *http.Response, now time.Time) time.Time {
	if date, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		return date
	}
	return now
}

// announcedWait returns how long the headers of a response say to wait, or 0.
func (l Limits) announcedWait(resp *http.Response, now time.Time) (wait time.Duration) {
	after := resp.Header.Get("Retry-After")
	remaining, isAnnounced := l.header(resp, "Remaining")
	spent := isAnnounced && remaining == 0
	if after == "" && !spent {
		return 0
	}
	now = serverTime(resp, now)
	if seconds, err := strconv.ParseInt(after, 10, 32); err == nil {
		wait = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(after); err == nil {
		wait = at.Sub(now)
	}
	if reset, ok := l.header(resp, "Reset"); spent && ok {
		wait = max(wait, time.Unix(reset, 0).Sub(now))
	}
	return wait
}

// mentionsRateLimit reports whether the body of a refusal, or the page that it links to, is about a rate limit.
func mentionsRateLimit(failure []byte) bool {
	text := strings.ToLower(string(failure))
	return strings.Contains(text, "rate limit") || strings.Contains(text, "rate-limit")
}

// pacer is a token bucket that limits the requests in any minute. fullAt
// is when the bucket will be full again.
type pacer struct{ fullAt time.Time }

// wait takes a token from the bucket, and sleeps until that token is due.
func (p *pacer) wait(ctx context.Context, perMinute int) error {
	burst := perMinute / 4
	cost := time.Minute / time.Duration(perMinute-burst)
	if now := time.Now(); p.fullAt.Before(now) {
		p.fullAt = now
	}
	p.fullAt = p.fullAt.Add(cost)
	return sleep(ctx, time.Until(p.fullAt)-time.Duration(burst)*cost)
}

func sleep(ctx context.Context, wait time.Duration) error {
	if wait > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
	}
	return ctx.Err()
}

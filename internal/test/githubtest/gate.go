package githubtest

import (
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
)

const hourlyLimit = 5000

// gate holds the reasons to refuse any request.
type gate struct {
	token     string
	used      int
	reset     time.Time
	throttled time.Time // the end of a secondary rate limit
	announced time.Time // the end of the wait that a client was told of

	outage       time.Time
	outageStatus int
	failures     int
	failStatus   int
}

// SetToken makes token the only valid one. Others get 401.
func (s *Server) SetToken(token string) {
	defer s.lock()()
	s.gate.token = token
}

// Outage answers all requests with status for the time d.
func (s *Server) Outage(status int, d time.Duration) {
	defer s.lock()()
	s.gate.outageStatus, s.gate.outage = status, s.now().Add(d)
}

// FailNext answers the next n requests with status.
func (s *Server) FailNext(n, status int) {
	defer s.lock()()
	s.gate.failures, s.gate.failStatus = n, status
}

// Throttle applies a secondary rate limit for the time d: 403 with Retry-After.
func (s *Server) Throttle(d time.Duration) {
	defer s.lock()()
	s.gate.throttled = s.now().Add(d)
}

// Spend uses n of this hour's 5,000 requests, as the user's other programs would.
func (s *Server) Spend(n int) {
	defer s.lock()()
	s.gate.renew(s.now())
	s.gate.used = min(s.gate.used+n, hourlyLimit)
}

func (g *gate) renew(now time.Time) {
	if !now.Before(g.reset) {
		g.used, g.reset = 0, now.Add(time.Hour).Truncate(time.Second)
	}
}

func (s *Server) refusal(q request) (a answer, refused bool) {
	g, now := &s.gate, s.now()
	g.renew(now)
	if now.Before(g.announced) {
		s.counts.Early++
	}

	_, token, _ := strings.Cut(q.Header.Get("Authorization"), " ")
	switch {
	case g.failures > 0:
		g.failures--
		return refuse(g.failStatus, http.StatusText(g.failStatus)), true
	case now.Before(g.outage):
		return plain(g.outageStatus, "<html>\n<h1>No server is available</h1>\n</html>\n").with("Content-Type", "text/html"), true
	case token != g.token:
		return refuse(http.StatusUnauthorized, "Bad credentials"), true
	case now.Before(g.throttled):
		g.announced = g.throttled
		return reply(http.StatusForbidden, object{
			"message":           "You have exceeded a secondary rate limit.",
			"documentation_url": "https://docs.github.com/rest/overview/rate-limits-for-the-rest-api#about-secondary-rate-limits",
		}).with("Retry-After", strconv.Itoa(int(math.Ceil(g.throttled.Sub(now).Seconds())))), true
	case g.used >= hourlyLimit && q.path != "/rate_limit":
		g.announced = g.reset
		return refuse(http.StatusForbidden, "API rate limit exceeded"), true
	}
	return answer{}, false
}

func (g *gate) describe(h http.Header) {
	h.Set("X-Ratelimit-Limit", strconv.Itoa(hourlyLimit))
	h.Set("X-Ratelimit-Remaining", strconv.Itoa(hourlyLimit-g.used))
	h.Set("X-Ratelimit-Used", strconv.Itoa(g.used))
	h.Set("X-Ratelimit-Reset", strconv.FormatInt(g.reset.Unix(), 10))
	h.Set("X-Ratelimit-Resource", "core")
}

func (g *gate) overview() object {
	rate := object{"limit": hourlyLimit, "remaining": hourlyLimit - g.used, "used": g.used, "reset": g.reset.Unix()}
	return object{"rate": rate, "resources": object{"core": rate, "search": rate}}
}

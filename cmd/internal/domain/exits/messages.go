package exits

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// Message is an error that a host has printed, without the host's prefix.
type Message struct {
	Text        string
	Status      int    // of the HTTP response, if the host gives it apart from the text
	StopReason  string // why the model has stopped, if the host says so
	IsOfAPI     bool   // the host says that a request to its model has failed
	IsRetryable bool   // the host says that the same request may succeed later
	IsLast      bool   // the output ends with it
}

// Judge tells the kinds of messages apart. It holds their compiled patterns.
type Judge struct {
	usageLimit, status, serverError, lostConnection, ofRequest, retrying, offline *regexp.Regexp
}

// NewJudge returns a Judge.
func NewJudge() Judge {
	compile := func(pattern string) *regexp.Regexp { return regexp.MustCompile("(?i)" + pattern) }
	return Judge{
		usageLimit: compile(`you.ve (hit|reached) your .*limit|reached your .*usage limit|usage limit.* reached|(out of|limit) .*\bresets\b|` +
			`exhausted your .*(quota|capacity)|workspace is out of credits`),
		status: compile(`(?:\bstatus(?: code)?"?:? ?|"code": ?|rejected \()([45]\d\d)\b`),
		serverError: compile(`rate limit|\brate_limit_(error|exceeded)\b|too many requests|exceeded your .*quota|\boverloaded|at capacity|high demand|` +
			`server (had an )?error|service unavailable|bad gateway|gateway time.?out|temporarily limiting requests|` +
			`stream (disconnected|error)|connect to (the )?API|sending request|request timed out|socket connection was closed`),
		lostConnection: compile(`^connection (refused|error|closed|dropped|lost|reset)|can.t reach the API|no internet|no response from|connect through your proxy|` +
			`mid-(response|stream)|stopped arriving|stream idle|fetch failed|\b(ECONN[A-Z]+|ETIMEDOUT|ENOTFOUND|EAI_AGAIN)\b`),
		ofRequest: compile(`\b(refusal|max_tokens|max_output_tokens|content_filter|model_context_window_exceeded)\b|` +
			`safeguards flagged|usage policy|output token maximum|context window|request too large`),
		retrying: compile(`^reconnecting\.\.\.`),
		offline:  compile(`waiting for network`),
	}
}

// OutageOf returns what a message reports (WORK-3.5). An unknown error is not an outage. isDecisive is false if the host
// only says that it tries again, so that an earlier message may give the reason.
func (j Judge) OutageOf(m Message) (_ Outage, isDecisive bool) {
	const requestTimeout, tooManyRequests = 408, 429
	m.Status = cmp.Or(m.Status, j.statusIn(m))
	isPassing := m.Status == requestTimeout || m.Status == tooManyRequests || m.Status/100 == 5
	isCausedByRequest := j.ofRequest.MatchString(m.Text) || j.ofRequest.MatchString(m.StopReason)
	hasLostConnection := m.IsOfAPI && j.lostConnection.MatchString(m.Text) // other programs lose connections too

	switch {
	case m.IsLast && j.offline.MatchString(m.Text):
		return Offline, true
	case j.retrying.MatchString(m.Text):
		return NoOutage, false
	case j.usageLimit.MatchString(m.Text):
		return UsageLimit, true
	case isCausedByRequest, m.Status != 0 && !isPassing:
		return NoOutage, true
	case isPassing, m.IsRetryable, hasLostConnection, j.serverError.MatchString(m.Text):
		return ServerError, true
	}
	return NoOutage, true
}

// statusIn returns the HTTP status that a message's text names, or 0. An error of the API may begin with it.
func (j Judge) statusIn(m Message) int {
	firstWord, _, _ := strings.Cut(m.Text, " ")
	if status, err := strconv.Atoi(firstWord); err == nil && m.IsOfAPI {
		return status
	}
	found := j.status.FindStringSubmatch(m.Text)
	if found == nil {
		return 0
	}
	status, _ := strconv.Atoi(found[1]) // it has three digits
	return status
}

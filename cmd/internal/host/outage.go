package host

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/exits"
)

// errorFormat describes the lines in which a host's headless run reports an error as text.
type errorFormat struct {
	pattern string // a regular expression for the start of the line, whose first group is the message
	isOfAPI bool   // see exits.Message
	// banner is set if many other programs print such lines. They then count only at the end of an output, or in one
	// with a line that matches this.
	banner string
}

// errorReader is a compiled errorFormat.
type errorReader struct {
	pattern                  *regexp.Regexp
	isOfAPI, countsOnlyAtEnd bool
}

// FindOutage returns the outage with which some host has ended a headless run, and the host's words. lines is the
// end of one output. The last message that gives a reason decides (WORK-3.5).
func FindOutage(lines []string) (_ exits.Outage, words string) {
	var readers []errorReader
	for _, h := range All() {
		for _, format := range h.errorFormats {
			hasBanner := slices.ContainsFunc(lines, regexp.MustCompile(format.banner).MatchString)
			readers = append(readers, errorReader{regexp.MustCompile("^" + format.pattern), format.isOfAPI, !hasBanner})
		}
	}

	judge := exits.NewJudge()
	for i, line := range slices.Backward(lines) {
		message := errorInJSON(lines[i:])
		message.IsLast, words = i == len(lines)-1, cmp.Or(message.Text, line)
		for _, reader := range readers {
			if found := reader.pattern.FindStringSubmatch(words); found != nil && (message.IsLast || !reader.countsOnlyAtEnd) {
				message.Text, message.IsOfAPI = found[1], message.IsOfAPI || reader.isOfAPI
			}
		}
		if outage, isDecisive := judge.OutageOf(message); isDecisive {
			return outage, words
		}
	}
	return exits.NoOutage, ""
}

// jsonEvent has the fields in which the hosts' JSON formats report an error. They never clash.
type jsonEvent struct {
	Type    string `json:"type"`
	Session string `json:"session_id"`
	Message string `json:"message"`

	IsError bool   `json:"is_error"`
	Result  string `json:"result"`
	Status  int    `json:"api_error_status"`

	Error struct {
		Message string `json:"message"`
		Code    int    `json:"code"`
		Data    struct {
			Message     string `json:"message"`
			Status      int    `json:"statusCode"`
			IsRetryable bool   `json:"isRetryable"`
		} `json:"data"`
	} `json:"error"`
}

// errorInJSON returns the error in the JSON object that begins in the first line, or the zero value.
func errorInJSON(lines []string) (message exits.Message) {
	const maxIndentedLines = 200
	object := lines[0]
	if object == "{" {
		object = strings.Join(lines[:slices.Index(lines[:min(len(lines), maxIndentedLines)], "}")+1], "\n")
	} else if events, isArray := strings.CutSuffix(object, "}]"); isArray {
		object = lastElement(events + "}")
	}
	var event jsonEvent
	_ = json.Unmarshal([]byte(object), &event) // a field with another type stays empty

	switch failure := event.Error; {
	case event.IsError:
		message = exits.Message{Text: event.Result, Status: event.Status}
	case event.Type == "error":
		message = exits.Message{Text: cmp.Or(failure.Data.Message, failure.Message, event.Message), Status: failure.Data.Status, IsOfAPI: failure.Data.IsRetryable}
	case event.Type != "", event.Session != "":
		message.Text = failure.Message
		if isStatus := failure.Code >= 400; isStatus { // it may also be an exit code
			message.Status = failure.Code
		}
	}
	return message
}

// lastElement returns the object at the end of an array's elements, whose beginning may be cut off.
func lastElement(elements string) string {
	const maxTries = 100
	rest := elements
	for range maxTries {
		start := strings.LastIndex(rest, `{"`)
		if start < 0 {
			break
		}
		if rest = rest[:start]; json.Valid([]byte(elements[start:])) {
			return elements[start:]
		}
	}
	return ""
}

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
	place   place  // where such a line counts, outside of the host's log
	log     logFormat
}

// place says where in an output a line is taken for a host's own. Elsewhere, it may come from an answer or a test.
type place uint8

const (
	atEnd       place = iota
	atEitherEnd       // the host prints nothing else, but a script around it may
	anywhere          // a stack trace follows it
)

// logFormat describes an output in which a host also shows its prompt, its commands and what those print. Only that
// host's errors are read there. The zero value stands for a host without such a log.
type logFormat struct {
	banner string // a regular expression for a line at the log's start
	speech string // the line above each message of the model; empty if there is none
	footer string // the line that ends the log; empty if there is none
	reach  int    // how many lines at the log's end may have the report; 0 for all
}

// Output has the lines at both ends of what a program has printed on one stream. They overlap if it is short.
type Output struct {
	Head, End []string
}

// Report is a host's own report of an outage. The zero value stands for none.
type Report struct {
	Outage exits.Outage
	Words  string
	IsLast bool // the program has printed nothing after it, and no answer beside it
}

// FindOutage returns the outage with which some host has ended a headless run (WORK-3.5). input is what the program
// has read.
func FindOutage(input string, stdout, stderr Output) Report {
	if len(setOf(stdout.End))+len(setOf(stderr.End)) == 0 {
		return Report{}
	}

	search := outageSearch{judge: exits.NewJudge(), isInput: setOf(strings.Split(input, "\n"))}
	outLog, errLog := logIn(stdout), logIn(stderr)
	search.isAnswer = setOf(slices.Concat(outLog.answer(nil), errLog.answer(outLog.foreignLines())))

	if report := search.lastReport(outLog); report.Outage != exits.NoOutage {
		return report
	}

	report := search.lastReport(errLog)
	hasAnswer := len(setOf(stdout.End)) > 0 // a script may have turned to another agent
	report.IsLast = report.IsLast && !hasAnswer
	return report
}

// setOf leaves out blank lines, and the white space around the others.
func setOf(lines []string) map[string]bool {
	set := map[string]bool{}
	for _, line := range lines {
		set[strings.TrimSpace(line)] = true
	}
	delete(set, "")
	return set
}

// hostLog is the end of an output, divided by the host whose log it is. An output that is not a log has only lines.
type hostLog struct {
	owner   *errorFormat // nil if the output is not a log
	lines   []string     // up to the footer, and after the start of the model's last message
	isSaid  bool         // lines begins with such a message
	trailer []string     // the lines after the footer
}

func logIn(output Output) hostLog {
	for _, format := range allErrorFormats() {
		if format.log.banner == "" {
			continue
		}
		isBanner := regexp.MustCompile(format.log.banner).MatchString
		if slices.ContainsFunc(output.Head, isBanner) || slices.ContainsFunc(output.End, isBanner) {
			return format.cutLog(output.End, isBanner)
		}
	}
	return hostLog{lines: output.End}
}

// cutLog returns the end of the host's last run.
func (f errorFormat) cutLog(lines []string, isBanner func(string) bool) hostLog {
	log := hostLog{owner: &f}
	start, end := 0, len(lines)
	for i, line := range slices.Backward(lines) {
		if line == "" {
			continue
		}
		if line == f.log.footer && end == len(lines) {
			end = i
		}
		if log.isSaid = line == f.log.speech; log.isSaid || isBanner(line) {
			start = i + 1
			break
		}
	}

	log.lines, log.trailer = lines[start:end], lines[min(end+1, len(lines)):]
	return log
}

// foreignLines returns the lines of an output that is not a log.
func (l hostLog) foreignLines() []string {
	if l.owner != nil {
		return nil
	}
	return l.lines
}

// answer returns the lines with which the host has ended normally. It then prints its last message again on standard
// output, which a pipe may have joined with the log.
func (l hostLog) answer(stdout []string) []string {
	if !l.isSaid {
		return nil
	}
	isRepeated := setOf(slices.Concat(stdout, l.trailer))
	return slices.DeleteFunc(slices.Clone(l.lines), func(line string) bool { return !isRepeated[strings.TrimSpace(line)] })
}

func allErrorFormats() (formats []errorFormat) {
	for _, h := range All() {
		formats = append(formats, h.errorFormats...)
	}
	return formats
}

// outageSearch knows the lines that a host has only passed on.
type outageSearch struct {
	judge             exits.Judge
	isInput, isAnswer map[string]bool
}

// lastReport reads an output backward, until it finds a host's report or its normal answer.
func (s outageSearch) lastReport(log hostLog) Report {
	formats := allErrorFormats()
	if log.owner != nil {
		formats = []errorFormat{*log.owner}
	}
	patterns := make([]*regexp.Regexp, len(formats))
	for i, format := range formats {
		patterns[i] = regexp.MustCompile("^" + format.pattern)
	}

	for i, line := range slices.Backward(log.lines) {
		if s.isAnswer[strings.TrimSpace(line)] {
			break
		}
		if s.isInput[strings.TrimSpace(line)] {
			continue
		}
		message, isAnswer := log.eventAt(i)
		if isAnswer {
			break
		}

		isEvent, words := message.Text != "", cmp.Or(message.Text, line)
		for n, format := range formats {
			if found := patterns[n].FindStringSubmatch(words); found != nil && (isEvent || log.mayReportAt(i, format)) {
				message.Text, message.IsOfAPI = found[1], format.isOfAPI
			}
		}
		if message.Text == "" {
			continue
		}

		message.IsLast = message.IsLast || i == len(log.lines)-1
		outage, isDecisive := s.judge.OutageOf(message)
		if outage != exits.NoOutage {
			goesOn := len(log.trailer) > 1 // a footer has one line of figures
			return Report{Outage: outage, Words: words, IsLast: message.IsLast && !goesOn}
		}
		if isDecisive {
			break
		}
	}
	return Report{}
}

// mayReportAt reports whether a line stands where a host with that format ends a run.
func (l hostLog) mayReportAt(index int, format errorFormat) bool {
	following := len(l.lines) - 1 - index
	lowerLine := strings.ToLower(l.lines[index])
	opensErrorPage := strings.Contains(lowerLine, "<html") || strings.Contains(lowerLine, "<!doctype")
	switch {
	case l.owner != nil:
		return format.log.reach == 0 || following < format.log.reach
	case l.isQuotedAt(index):
		return false
	case following == 0, opensErrorPage, format.place == anywhere:
		return true
	}
	return index == 0 && format.place == atEitherEnd
}

// isQuotedAt reports whether the text above a line introduces it, as in "The banner now reads:".
func (l hostLog) isQuotedAt(index int) bool {
	for _, line := range slices.Backward(l.lines[:index]) {
		if line = strings.TrimSpace(line); line != "" {
			return strings.HasSuffix(line, ":") || strings.HasPrefix(line, "```")
		}
	}
	return false
}

// eventAt reads the JSON object that begins in a line. It returns the error that a host reports there, if any, and
// whether the host has instead ended normally.
func (l hostLog) eventAt(index int) (_ exits.Message, isAnswer bool) {
	object, lineCount := objectAt(l.lines[index:])
	isLast := index+lineCount == len(l.lines)
	followsEvent := index > 0 && strings.HasSuffix(l.lines[index-1], "}")
	isInProse := l.isQuotedAt(index) || index > 0 && !isLast && !followsEvent
	if l.owner != nil || isInProse {
		return exits.Message{}, false
	}

	var event jsonEvent
	_ = json.Unmarshal([]byte(object), &event) // a field with another type stays empty
	message := event.message()
	message.IsLast = isLast
	return message, message.Text == "" && (event.Type == "result" || event.Type == "turn.completed")
}

// jsonEvent has the fields in which the hosts' JSON formats report an error. They never clash.
type jsonEvent struct {
	Type    string `json:"type"`
	Session string `json:"session_id"`
	Message string `json:"message"`

	IsError    bool   `json:"is_error"`
	Result     string `json:"result"`
	Status     int    `json:"api_error_status"`
	StopReason string `json:"stop_reason"`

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

// message returns the error that the event reports, or the zero value.
func (e jsonEvent) message() (message exits.Message) {
	switch failure := e.Error; {
	case e.IsError:
		message = exits.Message{Text: e.Result, Status: e.Status, StopReason: e.StopReason}
	case e.Type == "error":
		message = exits.Message{Text: cmp.Or(failure.Data.Message, failure.Message, e.Message), Status: failure.Data.Status, IsRetryable: failure.Data.IsRetryable}
	case e.Type != "", e.Session != "":
		message.Text = failure.Message
		if isStatus := failure.Code >= 400; isStatus { // it may also be an exit code
			message.Status = failure.Code
		}
	}
	return message
}

// objectAt returns what may be a JSON object that begins in the first line, and how many lines it has. Of an array, it
// returns the last element.
func objectAt(lines []string) (object string, lineCount int) {
	const maxIndentedLines = 200
	if lines[0] == "{" {
		lineCount = slices.Index(lines[:min(len(lines), maxIndentedLines)], "}") + 1
		return strings.Join(lines[:lineCount], "\n"), lineCount
	}
	if events, isArray := strings.CutSuffix(lines[0], "}]"); isArray {
		return lastElement(events + "}"), 1
	}
	return lines[0], 1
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

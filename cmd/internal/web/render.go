package web

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/web/markdown"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/confirm"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// page is the data that every template gets. Data holds the part that is specific to one page.
type page struct {
	Title       string
	Template    string // empty for the one that the path selects
	NavEntry    string // the current entry of the navigation: agents, outbox, history, or empty
	Person      string
	ReadOnly    bool
	Notice      notice            // about the last action; its Text is empty if there was none
	Open        int               // the number of messages that wait for the person
	Alarms      []service.Finding // the findings that wait for the person and cause a notification
	PlainStops  int
	IsStarting  bool   // the server has just started, and has no snapshot yet
	Command     string // a command line that the page suggests
	Find        string // the search term
	Database    string
	Version     string
	Zone        string
	Stopped     int64  // the number of prompts in error
	SnapshotAge int64  // the age of the snapshot in seconds
	Back        string // the URL to which the page's forms return
	Once        string // a random token that makes each form act only once
	Data        any
}

// AgendaSize returns how many messages and alarms wait for the person. The page's title and badge
// show this number.
func (p page) AgendaSize() int {
	return service.Agenda{OpenMessages: p.Open, Alarms: p.Alarms}.Count() + p.PlainStops
}

// snapshotWait returns how long the request may wait for a fresh snapshot.
func (p page) snapshotWait() time.Duration {
	if p.Notice.Text != "" {
		return actionWait
	}
	return pageWait
}

// servePage serves the page whose data fill provides.
func (s *server) servePage(w http.ResponseWriter, r *http.Request, fill func(*http.Request, *page) error) {
	now := s.Now()
	zone := now.Format("MST")
	if offset := now.Format("-07:00"); zone != "UTC" && !strings.HasPrefix(zone, offset[:3]) {
		zone += " (UTC" + offset + ")"
	}

	back := *r.URL
	values := back.Query()
	for _, passing := range []string{"done", "re", "draft", "from"} {
		values.Del(passing)
	}
	back.RawQuery = values.Encode()

	p := page{
		Person: s.Person, ReadOnly: s.ReadOnly, Database: s.Database, Version: s.Version, Zone: zone,
		Find: strings.TrimSpace(values.Get("find")), Back: back.RequestURI(), Once: rand.Text(),
		Notice: s.outcomes.get(r.FormValue("done")).notice,
	}

	err := fill(r, &p)
	if err == nil && p.Open == 0 { // count the open messages, unless fill has done so
		_, p.Open, err = s.WaitingMessages(r.Context(), app.OpenMail{To: s.Person})
	}
	if domain.CodeOf(err) == domain.NotFound && p.Notice.Text != "" { // the action has worked, although its page is gone
		http.Redirect(w, r, "/?"+url.Values{"done": r.Form["done"]}.Encode(), http.StatusSeeOther)
		return
	}
	if err != nil {
		s.renderError(w, err)
		return
	}

	text, ok := s.execute(w, cmp.Or(p.Template, strings.Trim(r.URL.Path, "/"), "home"), p)
	if !ok {
		return
	}
	tag := strconv.Quote(digest(strings.ReplaceAll(text, p.Once, ""))) // only the token differs each time (WEB-5.8)
	w.Header().Set("ETag", tag)
	if r.Header.Get("If-None-Match") == tag {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	_, _ = io.WriteString(w, text)
}

// queryInt returns a numeric parameter, or 0 if it is missing, invalid or negative.
func queryInt(r *http.Request, name string) int64 {
	n, _ := strconv.ParseInt(r.FormValue(name), 10, 64)
	return max(0, n)
}

// execute returns a whole page, so that an error never leaves half of one, and sets its content type. If it fails, it
// has responded with the error.
func (s *server) execute(w http.ResponseWriter, name string, p page) (text string, ok bool) {
	var b strings.Builder
	if err := s.pages.ExecuteTemplate(&b, name, p); err != nil {
		http.Error(w, "the page cannot be shown: "+err.Error(), http.StatusInternalServerError)
		return "", false
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	return b.String(), true
}

func (s *server) render(w http.ResponseWriter, status int, name string, p page) {
	if text, ok := s.execute(w, name, p); ok {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, text)
	}
}

// renderError shows an error page, with the HTTP status that fits the error's code.
func (s *server) renderError(w http.ResponseWriter, err error) { s.renderRefusal(w, err, "/") }

// renderRefusal is renderError for a form, with a link to the page back that the form came from.
func (s *server) renderRefusal(w http.ResponseWriter, err error, back string) {
	status := http.StatusInternalServerError
	switch domain.CodeOf(err) {
	case domain.NotFound:
		status = http.StatusNotFound
	case domain.Invalid:
		status = http.StatusBadRequest
	case domain.Claimed:
		status = http.StatusConflict
	case domain.Busy:
		status = http.StatusServiceUnavailable
	}
	s.render(w, status, "error", page{Title: "That did not work", Person: s.Person, Database: s.Database, Version: s.Version, Back: back, Data: err.Error()})
}

// button is a form with hidden fields that posts to /do/Action.
type button struct {
	page
	Action, Label string
	Fields        []string // alternating names and values
	Dismisses     bool     // it takes its row off the list, so the key d presses it
}

// Button returns a button for an action. fields alternates names and values.
func (p page) Button(action, label string, fields ...any) button {
	b := button{page: p, Action: action, Label: label}
	for _, field := range fields {
		b.Fields = append(b.Fields, toString(field))
	}
	return b
}

// Pairs returns the fields as pairs.
func (b button) Pairs() (pairs [][2]string) {
	for i := 0; i+1 < len(b.Fields); i += 2 {
		pairs = append(pairs, [2]string{b.Fields[i], b.Fields[i+1]})
	}
	return pairs
}

// As returns a copy of the button with another action and label.
func (b button) As(action, label string) button {
	b.Action, b.Label = action, label
	return b
}

// With returns a copy of the button with one more field.
func (b button) With(name, value string) button {
	b.Fields = append(slices.Clip(b.Fields), name, value)
	return b
}

// Seeing returns a copy of the button that acts without a question, as long as its target has the version that the page
// shows (WEB-3.9).
func (b button) Seeing(version confirm.Version) button { return b.With("version", string(version)) }

// dismissing returns a copy of the button that the key d presses.
func (b button) dismissing() button {
	b.Dismisses = true
	return b
}

// Then returns a copy of the button that leads to another page.
func (b button) Then(back string) button {
	b.Back = back
	return b
}

func toInt64(n any) int64 {
	if n, ok := n.(int); ok {
		return int64(n)
	}
	wide, _ := n.(int64)
	return wide
}

func toString(value any) string {
	if s, ok := value.(string); ok {
		return s
	}
	return fmt.Sprint(value)
}

// rowID returns the id of an element from the names of what it stands for. Live updates keep an element for as long
// as its id is on the page, and never give it to anything else (WEB-11.4).
func rowID(names ...any) string {
	parts := make([]string, len(names))
	for i, name := range names {
		parts[i] = url.QueryEscape(toString(name))
	}
	return strings.Join(parts, "/")
}

// placeholderHint explains the placeholder in a suggested command, or returns "" if it has none.
func placeholderHint(command string) string {
	for word, meaning := range map[string]string{
		" WHO ": "WHO is the agent that will read it", " WORKSPACE ": "WORKSPACE and SESSION name an agent's session",
		"exec:PROGRAM": "PROGRAM gets each prompt on standard input, and gives it to the agent",
	} {
		if strings.Contains(command, word) {
			return meaning
		}
	}
	return ""
}

// errorBytes is how much of a job's error a row shows. It shows the end, where a program says what went wrong.
const errorBytes = 240

// templateFuncs returns the functions that templates can call.
func templateFuncs(now func() time.Time) template.FuncMap {
	return template.FuncMap{
		"until":    func(at time.Time) string { return humanize.Clock(at.Unix(), now().Local()) },
		"isSource": source.IsSender,
		"span":     humanize.Span,
		"count":    func(n any, thing string) string { return humanize.Count(toInt64(n), thing) },
		"clock":    func(at int64) string { return humanize.Clock(at, now()) },
		"ago":      func(at int64) string { return humanize.Distance(at, now().Unix()) },
		"exact":    func(at int64) string { return time.Unix(at, 0).In(now().Location()).Format("2006-01-02 15:04:05 MST") },
		"clean":    inbox.Strip,
		"escape":   domain.Escape,
		"rowID":    rowID,
		"isLong":   isLong,
		"shortID":  prompts.ShortID,
		"ending":   func(text string) string { return humanize.Ending(text, errorBytes) },
		"summary":  service.Summary,
		"since":    func(at int64) string { return humanize.Span(max(0, now().Unix()-at)) },
		"body":     bodyOf,
		"gist":     service.Gist,
		"excerpt":  excerpt,
		"shownKey": shownKey,
		"markdown": markdown.Render,
		"verbatim": markdown.Verbatim,
		"step":     nextStepOf,
		"age":      func(at int64) string { return humanize.Short(max(0, now().Unix()-at)) },
		"blank":    placeholderHint,
		"news": func(key string) string {
			return "/queue?" + url.Values{"name": {inbox.WatchQueue}, "find": {key}}.Encode()
		},
		"versionOf": confirm.OfJob,
		"canCancel": canCancel, "mayBecomeJobs": jobs.MayBecomeJobs,
		"to": func(path string, pairs ...any) string {
			values := url.Values{}
			for i := 0; i+1 < len(pairs); i += 2 {
				values.Set(toString(pairs[i]), toString(pairs[i+1]))
			}
			return path + "?" + values.Encode()
		},
	}
}

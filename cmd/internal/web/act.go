package web

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// maxForm is the size limit of a submitted form, in bytes. It allows for the worst case: a message
// that consists of line breaks, each of which is encoded in six bytes.
const maxForm = 6*inbox.MaxMessageBytes + 10_000

// action does what a form asks for, and says what has happened. If the user must confirm it first,
// it changes nothing, and its error is a *question.
type action func(context.Context, form) (notice, error)

// actions returns the actions by the name in their path.
func (s *server) actions() map[string]action {
	return map[string]action{
		"send": s.sendText, "reply": s.sendText, "ack": s.ack, "undo": s.undo,
		"nack": s.nack, "unpark": s.unpark, "cancel": s.cancel, "pause": s.pause, "unpause": s.unpause,
		"retry": s.retry, "dismiss": s.dismiss, "park": s.park, "resume": s.resume,
		"aside": s.setAside, "relist": s.listAgain,
	}
}

// form holds the fields of a submitted form.
type form struct {
	url.Values
	// id is the same if the form is submitted again, or its question is confirmed. It differs between the
	// forms of a page, and after an edit.
	id string
	// the first field "item" as a number, or 0
	item int64
}

func newForm(action string, fields url.Values) form {
	if fields.Get("once") == "" {
		fields.Set("once", rand.Text())
	}

	request := maps.Clone(fields)
	for _, circumstance := range []string{"back", "open", "seen", "version", "instead"} {
		request.Del(circumstance)
	}
	f := form{Values: fields, id: fmt.Sprintf("%s:%x", action, sha256.Sum256([]byte(request.Encode())))}
	f.item, _ = strconv.ParseInt(f.Get("item"), 10, 64) // there is no item 0
	return f
}

// parseIDs converts the ids of items. One that is not a number becomes 0, which no item has.
func parseIDs(texts []string) (ids []int64) {
	for _, text := range texts {
		id, _ := strconv.ParseInt(text, 10, 64)
		ids = append(ids, id)
	}
	return ids
}

// serveAction performs the action of a form at most once. It redirects to the page that the form came
// from, or to the action's question, so that the browser's history holds no form (WEB-3).
func (s *server) serveAction(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("action")
	perform, known := s.actions()[name]

	r.Body = http.MaxBytesReader(w, r.Body, maxForm)
	err := r.ParseForm()
	if _, long := errors.AsType[*http.MaxBytesError](err); long {
		err = fmt.Errorf("the text is longer than %d KiB; store it in a file and send its path", inbox.MaxMessageBytes>>10)
	}
	if err != nil || !known {
		s.renderError(w, &domain.Error{Code: domain.Invalid, Text: "the form cannot be used", Err: err})
		return
	}
	if s.ReadOnly {
		s.renderError(w, &domain.Error{Code: domain.Invalid, Text: "this page was started with --read-only"})
		return
	}

	f := newForm(name, r.PostForm)
	// Ignore cancellation, because a second click makes the browser cancel the first request.
	result, err := s.performOnce(context.WithoutCancel(r.Context()), perform, f)
	next := localURL(f.Get("back"))
	if err != nil {
		s.renderRefusal(w, err, next.String())
		return
	}

	if result.question != nil {
		next = &url.URL{Path: r.URL.Path, RawQuery: url.Values{"question": {f.id}, "back": {next.String()}}.Encode()}
	} else {
		values := next.Query()
		values.Set("done", f.id)
		next.RawQuery = values.Encode()
	}
	http.Redirect(w, r, next.String(), http.StatusSeeOther)
}

// performOnce performs an action unless its form has already succeeded, and remembers the outcome (WEB-3.2).
func (s *server) performOnce(ctx context.Context, perform action, f form) (result outcome, err error) {
	s.actionMu.Lock()
	defer s.actionMu.Unlock()
	if earlier := s.outcomes.get(f.id); earlier.notice.Text != "" {
		earlier.notice.IsRepeat = true
		s.outcomes.put(f.id, earlier)
		return earlier, nil
	}

	result.notice, err = perform(ctx, f)
	if asked, mustAsk := errors.AsType[*question](err); mustAsk {
		result = outcome{question: asked}
	} else if err != nil {
		return outcome{}, err
	}
	s.outcomes.put(f.id, result)
	return result, nil
}

// localURL returns the path and query of back, or "/" if that is not a path on this server.
func localURL(back string) *url.URL {
	u, err := url.Parse(back)
	if err != nil || !strings.HasPrefix(u.Path, "/") || strings.HasPrefix(u.Path, "//") {
		return &url.URL{Path: "/"}
	}
	return &url.URL{Path: u.Path, RawQuery: u.RawQuery}
}

// outcome is what a form has led to: either a notice or a question.
type outcome struct {
	notice   notice
	question *question
}

// maxOutcomes is how many forms the server remembers. For messages, the database's deduplication also
// covers older ones, and a restart of the server.
const maxOutcomes = 1000

// outcomes remembers the outcomes of the latest forms. It is safe for concurrent use.
type outcomes struct {
	mu     sync.Mutex
	byForm map[string]outcome // by the id of the form
	order  []string           // the keys of byForm, the oldest first
}

// get returns the zero outcome for an unknown form.
func (o *outcomes) get(id string) outcome {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.byForm[id]
}

func (o *outcomes) put(id string, result outcome) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.byForm == nil {
		o.byForm = map[string]outcome{}
	}
	if _, isKnown := o.byForm[id]; !isKnown {
		o.order = append(o.order, id)
	}
	o.byForm[id] = result

	if len(o.order) > maxOutcomes {
		delete(o.byForm, o.order[0])
		o.order = o.order[1:]
	}
}

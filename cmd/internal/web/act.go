package web

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/tracking"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// maxForm is the size limit of a submitted form, in bytes. It allows for the worst case: a message
// that consists of line breaks, each of which is encoded in six bytes.
const maxForm = 6*inbox.MaxMessageBytes + 10_000

// form holds the fields of a submitted form.
type form struct {
	url.Values
	// the first field "item" as a number, or 0
	item int64
}

func (f form) items() (ids []int64) {
	for _, text := range f.Values["item"] {
		id, _ := strconv.ParseInt(text, 10, 64) // there is no item 0
		ids = append(ids, id)
	}
	return ids
}

// dedupeID returns an id that is the same if the form is submitted again, but differs between the
// forms of a page and after an edit. It is empty if the form has no field "once".
func (f form) dedupeID(action string) string {
	if f.Get("once") == "" {
		return ""
	}
	fields := maps.Clone(f.Values)
	fields.Del("back")
	return fmt.Sprintf("%s:%x", action, sha256.Sum256([]byte(fields.Encode())))
}

// confirmation is returned as an error by an action that the user must confirm first, such as
// deleting a prompt. serveAction then shows the question instead of an error page.
type confirmation struct {
	Text, Yes string // the question, and the label of the button that confirms
	Field     string // the form field that the button sets
}

func (q confirmation) Error() string { return q.Text }

// serveAction performs the action of a form at most once, and redirects to the page that the form
// came from (WEB-3).
func (s *server) serveAction(w http.ResponseWriter, r *http.Request) {
	action := r.PathValue("action")
	perform, known := map[string]func(context.Context, form) error{
		"send": s.sendTo, "reply": s.reply, "ack": s.ack, "undo": s.undo, "nack": s.nack, "unpark": s.unpark, "cancel": s.cancel,
		"retry": s.retry, "dismiss": s.dismiss, "park": s.park, "resume": s.resume, "aside": s.setAside(true), "relist": s.setAside(false),
		"pause": s.setPaused(true), "unpause": s.setPaused(false),
	}[action]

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

	f := form{Values: r.PostForm}
	f.item, _ = strconv.ParseInt(f.Get("item"), 10, 64)
	back, once := localURL(f.Get("back")), f.dedupeID(action)

	s.actionMu.Lock()
	defer s.actionMu.Unlock()
	if s.usedForms.take(once) {
		// Ignore cancellation, because a second click makes the browser cancel the first request.
		if err := perform(context.WithoutCancel(r.Context()), f); err != nil {
			s.usedForms.forget(once)
			if q, asks := errors.AsType[confirmation](err); asks {
				s.renderConfirmation(w, q, action, back, f)
				return
			}
			s.renderError(w, err)
			return
		}
	}

	values := back.Query()
	values.Set("done", action)
	if action == "ack" && f.Get("as") == s.Person && inbox.MailboxOwner(f.Get("subscription")) == s.Person {
		values["item"] = f.Values["item"]
	}
	if to := s.recipientOf(r.Context(), action, f); to != "" && s.IsClosed(to) {
		values.Set("done", "closed")
	}
	if action == "nack" || action == "unpark" {
		if state := s.stateOf(r.Context(), f); state == tracking.Dead || state == tracking.Expired {
			values.Set("done", string(state))
		}
	}
	back.RawQuery = values.Encode()
	http.Redirect(w, r, back.String(), http.StatusSeeOther)
}

// stateOf returns what has become of a form's item in its subscription (ACK-3.18). After an error it returns "",
// which only makes the notice less specific.
func (s *server) stateOf(ctx context.Context, f form) tracking.State {
	item, err := s.Inbox.Item(ctx, f.item)
	if err != nil {
		return ""
	}

	deliveries, _ := service.Deliveries(ctx, s.Inbox, item.Item)
	for _, d := range deliveries {
		if d.Subscription == f.Get("subscription") {
			return d.State
		}
	}
	return ""
}

// recipientOf returns the name to which a form has sent a message, or "".
func (s *server) recipientOf(ctx context.Context, action string, f form) string {
	if action != "reply" {
		return f.Get("to")
	}
	l, _ := s.readMessage(ctx, f.item) // after an error, the notice is only less specific
	return l.From
}

// renderConfirmation shows a question, with a button that submits the form again with the
// confirming field.
func (s *server) renderConfirmation(w http.ResponseWriter, q confirmation, action string, back *url.URL, f form) {
	p := page{Title: "Sure?", Person: s.Person, Database: s.Database, Version: s.Version, Back: back.String(), Once: f.Get("once")}
	b := p.Button(action, q.Yes, q.Field, "yes")
	for name, values := range f.Values {
		if name != "back" && name != "once" {
			b.Fields = append(b.Fields, name, values[0])
		}
	}
	p.Data = struct {
		Text   string
		Button button
	}{q.Text, b}
	s.render(w, http.StatusOK, "ask", p)
}

// localURL returns the path and query of back, or "/" if that is not a path on this server.
func localURL(back string) *url.URL {
	u, err := url.Parse(back)
	if err != nil || !strings.HasPrefix(u.Path, "/") || strings.HasPrefix(u.Path, "//") {
		return &url.URL{Path: "/"}
	}
	return &url.URL{Path: u.Path, RawQuery: u.RawQuery}
}

func (s *server) sendTo(ctx context.Context, f form) error {
	if err := s.Inbox.OpenMailbox(ctx, s.Person); err != nil { // otherwise agents are told that nobody reads the person's mail
		return err
	}
	_, err := s.Send(ctx, app.Send{From: s.Person, To: f.Get("to"), Text: s.usersText(f), Dedupe: f.dedupeID("send")})
	return err
}

func (s *server) reply(ctx context.Context, f form) error {
	if err := s.Inbox.OpenMailbox(ctx, s.Person); err != nil {
		return err
	}
	_, err := s.Reply(ctx, app.Reply{Message: f.item, From: s.Person, Text: s.usersText(f), Dedupe: f.dedupeID("reply")})
	return err
}

// usersText returns the message of a form, after marking it as the user's own (SEE-8.1).
func (s *server) usersText(f form) string {
	text := normalizeNewlines(f.Get("text"))
	s.MarkAsUsers(text)
	return text
}

// normalizeNewlines undoes the conversion to CRLF that browsers apply to forms.
func normalizeNewlines(text string) string { return strings.ReplaceAll(text, "\r\n", "\n") }

// declinedAnswer is sent to an agent that is waiting for an answer, if the user marks its question
// as done without answering.
const declinedAnswer = "[No answer: your question was closed on the web page. This is not an approval.]"

func (s *server) ack(ctx context.Context, f form) error {
	blocking, err := s.BlockingQuestions(ctx)
	for _, q := range blocking {
		isDeclined := q.To == s.Person && f.Get("as") == s.Person && slices.Contains(f.items(), q.ID)
		if err == nil && isDeclined {
			_, err = s.Reply(ctx, app.Reply{Message: q.ID, From: s.Person, Text: declinedAnswer})
		}
	}
	if err != nil {
		return err
	}
	_, err = s.Inbox.AckMany(ctx, app.AckMany{Items: f.items(), Subscriber: f.Get("as"), Subscription: f.Get("subscription")})
	return err
}

func (s *server) undo(ctx context.Context, f form) error {
	return s.Inbox.Reopen(ctx, s.Person, f.items())
}

func (s *server) nack(ctx context.Context, f form) error {
	_, err := s.Inbox.Nack(ctx, app.Nack{Items: []int64{f.item}, Subscriber: f.Get("as"), Subscription: f.Get("subscription")})
	return err
}

func (s *server) unpark(ctx context.Context, f form) error {
	_, err := s.Inbox.Unpark(ctx, app.Unpark{Items: []int64{f.item}, Subscription: f.Get("subscription")})
	return err
}

func (s *server) retry(ctx context.Context, f form) error {
	defer s.ForgetSurvey()
	done, err := s.Outbox.RetryWith(ctx, f.Get("workspace"), f.Get("session"), f.Get("id"), outbox.RetryOptions{Resend: f.Get("resend") != ""})
	switch {
	case errors.Is(err, outbox.ErrFateUnknown):
		const warning = "Nobody knows whether this prompt arrived. Look at the session first: if you send it again, it may be there twice."
		return s.askAboutPrompt(ctx, f, confirmation{warning, "Send it again", "resend"})
	case err == nil && done != outbox.RetryUpdated:
		return errPromptChanged()
	}
	return err
}

func (s *server) dismiss(ctx context.Context, f form) error {
	if f.Get("sure") == "" {
		return s.askAboutPrompt(ctx, f, confirmation{"The prompt and its text will be deleted for good.", "Delete it", "sure"})
	}
	defer s.ForgetSurvey()
	done, err := s.Outbox.Dismiss(ctx, f.Get("workspace"), f.Get("session"), f.Get("id"))
	if err == nil && done != outbox.DismissRemoved {
		return errPromptChanged()
	}
	return err
}

// askAboutPrompt returns a question after adding which prompt a form is about (WEB-3.3).
func (s *server) askAboutPrompt(ctx context.Context, f form, question confirmation) error {
	workspace, session := f.Get("workspace"), f.Get("session")
	entries, err := s.Outbox.List(ctx, workspace, session)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(entries, func(e outbox.Entry) bool { return e.ID == f.Get("id") })
	if i < 0 {
		return errPromptChanged()
	}

	subject := "The prompt for " + session + " in " + workspace
	if text := humanize.OneLine(entries[i].Text, service.MaxSummary); text != "" { // an unreadable prompt has none
		subject += ": “" + text + "”"
	}
	question.Text = domain.Escape(subject) + "\n\n" + question.Text
	return question
}

func errPromptChanged() error {
	return &domain.Error{Code: domain.Claimed, Text: "the prompt has changed meanwhile", Remedy: "look at the outbox again"}
}

func (s *server) park(ctx context.Context, f form) error {
	defer s.ForgetSurvey()
	_, err := s.Outbox.ParkWorkspace(ctx, f.Get("workspace"), "by "+s.Person)
	return err
}

func (s *server) resume(ctx context.Context, f form) error {
	survey, err := s.OutboxView().Survey(ctx, f.Get("workspace"))
	if err != nil {
		return err
	}
	if survey.HasParkedInDoubt(f.Get("workspace")) && f.Get("sure") == "" {
		return confirmation{"Some of its prompts may have been sent before a restore or a failover. Delete those that have arrived first, or they may arrive twice.", "Resume it", "sure"}
	}
	defer s.ForgetSurvey()
	_, err = s.Outbox.UnparkWorkspace(ctx, f.Get("workspace"))
	return err
}

// formTokens remembers the ids of the last 1000 forms, so that a form that is submitted twice acts
// once. For messages, the database's deduplication also covers a restart of the server.
type formTokens struct {
	mu   sync.Mutex
	used []string // the oldest first
}

// take records a token, and reports whether it is new. The empty token is always new.
func (t *formTokens) take(token string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if token == "" {
		return true
	}
	if slices.Contains(t.used, token) {
		return false
	}
	t.used = append(t.used[max(0, len(t.used)-1000):], token)
	return true
}

// forget removes a token, so that a form whose action has failed can be submitted again.
func (t *formTokens) forget(token string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.used = slices.DeleteFunc(t.used, func(used string) bool { return used == token })
}

package web

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/tundish-go/tundish/domain/confirm"
)

// question is what the user must confirm before an action. Its texts are not escaped.
type question struct {
	Text     string
	Quote    string   // the whole text of what it is about, or empty
	Warnings []string // whole sentences
	Yes      string   // the label of the button that confirms
	Refusal  string   // why the user's last click did nothing, or empty
	// Waiting has the ids of the messages that the form's text can answer instead. Each gets a button.
	Waiting []int64
	// Present says what has become of the job or prompt, and why, in whole sentences. version is that of the same reading.
	Present []string
	version confirm.Version

	form form // the one that is to be confirmed; ask sets it
}

func (q *question) Error() string { return q.Text }

// facts returns a digest of the text and of each warning. A confirmation carries them in its fields "seen".
func (q *question) facts() (digests []string) {
	for _, fact := range append([]string{q.Text}, q.Warnings...) {
		digests = append(digests, digest(fact))
	}
	return digests
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:8])
}

// require returns the question as an error, unless the form confirms one that had the same text and
// at least the same warnings (WEB-3.14). It is for messages and workspaces, which have no version.
func (f form) require(q question) error {
	isNew := func(fact string) bool { return !slices.Contains(f.Values["seen"], fact) }
	if !slices.ContainsFunc(q.facts(), isNew) {
		return nil
	}
	if f.Has("seen") {
		q.Refusal = "Nothing was done, because this has changed since you were asked."
	}
	return f.ask(q)
}

// actOnSeen calls act with the version of the job or prompt that the form's page showed. If the form has no version, or
// act finds another, it returns the question that newQuestion makes from the present state (WEB-3.9). So a button
// without a version always leads to a question.
func (f form) actOnSeen(act func(confirm.Version) (notice, error), newQuestion func() (question, error)) (notice, error) {
	seen, refusal := confirm.Version(f.Get("version")), ""
	if seen != "" {
		n, err := act(seen)
		if !errors.Is(err, confirm.ErrChanged) {
			return n, err
		}
		refusal = "Nothing was done, because this has changed since you saw it."
	}

	q, err := newQuestion()
	if err != nil {
		return notice{}, err
	}
	q.Refusal = refusal
	return notice{}, f.ask(q)
}

// ask returns the question as an error, whatever the form confirms.
func (f form) ask(q question) error {
	q.form = f
	return &q
}

// serveQuestion shows a question, with the buttons that submit its form again. If the question has been
// answered or forgotten, as after the browser's Back button, it leads to the page that the form came from.
func (s *server) serveQuestion(w http.ResponseWriter, r *http.Request) {
	back := localURL(r.FormValue("back")).String()
	q := s.outcomes.get(r.FormValue("question")).question
	if q == nil {
		http.Redirect(w, r, back, http.StatusSeeOther)
		return
	}

	p := page{Title: "Sure?", Person: s.Person, Database: s.Database, Version: s.Version, Back: back, Once: q.form.Get("once")}
	fields := maps.Clone(q.form.Values)
	fields.Del("back")
	fields.Del("once")
	if q.version != "" {
		fields.Set("version", string(q.version))
	} else {
		fields["seen"] = q.facts()
	}

	newButton := func(label string) button {
		b := p.Button(r.PathValue("action"), label)
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			for _, value := range fields[name] {
				b.Fields = append(b.Fields, name, value)
			}
		}
		return b
	}
	yes := newButton(q.Yes)

	var answers []button
	for _, id := range q.Waiting {
		fields.Set("instead", toString(id))
		answers = append(answers, newButton(fmt.Sprintf("Send it as the answer to #%d", id)))
	}
	p.Data = struct {
		Question *question
		Buttons  []button
	}{q, append(answers, yes)}
	s.render(w, http.StatusOK, "ask", p)
}

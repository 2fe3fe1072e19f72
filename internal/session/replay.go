package session

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
)

// A host that keeps conversations running off the screen may get mail in one of them. So the
// registry keeps what a session got since its user last typed. If it turns out that the user
// had left that conversation, the new one gets the same texts (SES-7).

// printed is the text of a delivery.
type printed struct {
	At    time.Time `json:"at"`
	Text  string    `json:"text"`
	Again bool      `json:"again"` // it is to be repeated
}

func (r *Registry) printedTo(s *Record) (all []printed) {
	text, _ := os.ReadFile(r.path(replayFolder, s.key))
	_ = json.Unmarshal(text, &all) // without the file there are none
	return all
}

func (r *Registry) setPrinted(s *Record, all []printed) error {
	text, err := json.Marshal(all[max(0, len(all)-inbox.MaxWakes):])
	if err != nil {
		return err
	}
	return r.failed(replace(r.path(replayFolder, s.key), text))
}

// keep remembers a delivery.
func (r *Registry) keep(ctx context.Context, s *Record, text string) error {
	return r.change(ctx, func(context.Context) error {
		return r.setPrinted(s, append(r.printedTo(s), printed{At: time.Now(), Text: text}))
	})
}

// keepUnseen marks what a session got after its new conversation was opened, or all if that
// time is unknown. It reports whether there is something to repeat.
func (r *Registry) keepUnseen(host agent.Host, s *Record) bool {
	all := r.printedTo(s)
	if len(all) == 0 {
		return false
	}
	opened := host.Sessions.Loaded(s.trace)[s.conversation]
	all = slices.DeleteFunc(all, func(p printed) bool { return !p.Again && p.At.Before(opened) })
	for i := range all {
		all[i].Again = true
	}
	return r.setPrinted(s, all) == nil && len(all) > 0
}

// repeat passes the next texts that are to be repeated to write: one, and more within size bytes.
func (r *Registry) repeat(ctx context.Context, s *Record, size int, write func(text string) error) error {
	return r.update(ctx, s, func(_ context.Context, s *Record) error {
		all, text := r.printedTo(s), ""
		for len(all) > 0 && all[0].Again && (text == "" || len(text)+len(all[0].Text) <= size) {
			text, all = text+all[0].Text, all[1:]
		}
		if err := write(text); err != nil {
			return err
		}
		s.replay = len(all) > 0 && all[0].Again
		return r.setPrinted(s, all)
	})
}

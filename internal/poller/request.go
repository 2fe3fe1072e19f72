package poller

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/ci"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session"
)

// answerRequests serves the requests of this user's open sessions with what the round has found. It
// asks the forge nothing, so a forged request cannot make it read another repository (WATCH-10).
func (p *poller) answerRequests(ctx context.Context) error {
	states, err := p.Inbox.States(ctx, service.WatchRequests)
	if len(states) == 0 {
		return err
	}
	desk := &rules.Desk{Open: p.Sessions()}
	for _, state := range states {
		row := record[ci.Request]{stored: state, p: p}
		if json.Unmarshal(state.Data, &row.value) != nil {
			continue // it expires
		}
		i := slices.IndexFunc(desk.Open, func(s *session.Record) bool {
			return state.Name == service.RequestName(s, session.Upstream(row.value.Branch))
		})
		if i < 0 {
			continue
		}
		next, answer := row.value.Next(p.factsFor(ctx, row.value, desk, desk.Open[i]))
		if answer != nil {
			err = p.deliver(ctx, row, *answer, desk, desk.Open[i])
		} else {
			err = row.commit(ctx, nil, nil, func([]int64) ci.Request { return next })
		}
		if code := domain.CodeOf(err); code == domain.Invalid || code == domain.Payload { // a forged one must not end the poller
			p.Note("a request of %s cannot be answered: %v", desk.Open[i].Name, err)
		} else if err != nil && !errors.Is(err, app.ErrStateChanged) {
			return err
		}
	}
	return nil
}

func (p *poller) factsFor(ctx context.Context, r ci.Request, desk *rules.Desk, asker *session.Record) (f ci.Facts) {
	u, watched := desk.Watched(session.Upstream(r.Branch))
	if watched {
		u.Host = p.resolve(ctx, u.Host)
		f = p.found[service.WatchName(u)]
	}
	f.Now, f.Quiet, f.Leads = p.Now().Unix(), int64(min(time.Minute, 6*p.Every)/time.Second), desk.Hearer(u) == asker
	switch {
	case watched && !p.named(u.Host):
		f.Trouble = notWatched(u.Host)
	case !watched && f.Now-r.Asked > 2*f.Quiet: // a hook records the push only after the command
		f.Trouble = "no open session has pushed that branch or has it checked out, so it is not watched"
	}
	return f
}

// deliver ends a request. The answer goes to the mailbox, which wakes only its session. Sessions with
// one role share that, so they get it with the branch's news.
func (p *poller) deliver(ctx context.Context, row record[ci.Request], a ci.Answer, desk *rules.Desk, asker *session.Record) error {
	u, change := session.Upstream(row.value.Branch), app.StateChange{Name: row.stored.Name, Version: row.stored.Version}
	shared := slices.ContainsFunc(desk.Open, func(s *session.Record) bool { return s != asker && s.Name == asker.Name })
	mailbox, none := inbox.Mailbox(asker.Name)
	switch {
	case a.Text == "":
	case a.Wake && none == nil && (!shared || desk.Hearer(u) != asker):
		change.Queue, change.Publish = mailbox, []app.Message{{Payload: []byte(domain.JSON(a.Text))}}
	default:
		url := "https://" + strings.ToLower(p.resolve(ctx, u.Host)) + "/" + u.Repo + "/commit/" + row.value.Commit
		mail := forge.Mail{Kind: "answer", Repo: u.Repo, Branch: u.Branch, SHA: row.value.Commit, URL: url, Wake: a.Wake, Text: a.Text}
		change.Queue, change.Publish = queue, []app.Message{messageOf(mail)}
	}
	done, err := p.Inbox.CommitState(ctx, change)
	for _, id := range done.IDs {
		p.Published(id, a.Text)
	}
	return err
}

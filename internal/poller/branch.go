package poller

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/ci"
	"github.com/tundish-go/tundish/internal/domain/verdict"
	"github.com/tundish-go/tundish/internal/poller/github"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session"
)

// branch is the stored state of a branch, which all watchers of an inbox share.
type branch struct {
	service.BranchSummary
	State   forge.State     `json:"state"`
	Memory  json.RawMessage `json:"memory,omitempty"` // of the source
	History ci.History      `json:"history,omitzero"`
}

// alert is the stored state of a branch that one user cannot see, or that is muted.
type alert struct {
	service.WatchAlert
	Outage forge.Outage `json:"outage,omitzero"`
}

const confirmEvery = service.WatchAlertAge / 6

var errMoved = errors.New("the branch has a new head")

// visit looks at a branch and stores what follows. It looks again if a push or another watcher
// has overtaken it. Errors are those of the database; those of the forge become setbacks.
func (p *poller) visit(ctx context.Context, src source, u session.Upstream) error {
	for range 3 {
		if err := p.look(ctx, src, u); !errors.Is(err, app.ErrStateChanged) && !errors.Is(err, errMoved) {
			return err
		}
	}
	return nil
}

func (p *poller) look(ctx context.Context, src source, u session.Upstream) error {
	old, err := load[branch](ctx, p, service.WatchBranches+service.WatchName(u))
	if err != nil {
		return err
	}
	alerted, err := load[alert](ctx, p, service.WatchAlerts+service.WatchName(u)+" "+p.User)
	if err != nil {
		return err
	}
	look, memory, err := src.Look(ctx, u.Repo, u.Branch, old.value.State, old.value.Memory)
	if ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return p.failed(ctx, u, look, alerted, err)
	}
	history := old.value.History.AfterPoll(look)
	look.Details.PreviousGroups, look.Details.StartSeconds = history.PreviousGroups(), ci.PeriodsAwaitingChecks*p.quietSeconds()
	look.Details.StoredByEarlierRelease = old.value.History.IsFromEarlierRelease()
	change := forge.Next(old.value.State, look, p.Trust)
	if len(change.Mail) > 0 && src.HasMoved(ctx, look, memory) { // logs take a while
		return errMoved
	}
	if ctx.Err() != nil { // the mail may lack its excerpt
		return ctx.Err()
	}
	if change.Mail, err = p.withoutRepeatedPass(ctx, u, change.Mail); err != nil {
		return err
	}

	var state forge.State
	summary := summarize(old.value.BranchSummary, look, change.Verdict)
	history = history.AfterMail(look, change.Mail)
	err = old.commit(ctx, change.Mail, change.Withdraw, func(ids []int64) branch {
		state = change.State(ids)
		return branch{summary, state, memory, history}
	})
	if code := domain.CodeOf(err); code == domain.Invalid || code == domain.Payload { // too large; other branches go on
		return p.failed(ctx, u, look, alerted, err)
	} else if err != nil {
		return err
	}
	p.recordVerdict(u, judged{old.value.State.Head, verdict.State(old.value.Checks)}, look.Head, change)
	delete(p.setbacks, u)
	p.summaries[service.WatchName(u)] = summary
	p.found[service.WatchName(u)] = ci.Facts{Look: &look, Verdict: change.Verdict, History: history, Muted: state.Muted()}
	if !state.Muted() {
		return alerted.delete(ctx)
	}
	return p.raise(ctx, alerted, nil, alert{WatchAlert: service.NewWatchAlert(service.WatchMuted, u)})
}

// failed records a look that did not work.
func (p *poller) failed(ctx context.Context, u session.Upstream, look forge.Look, alerted record[alert], cause error) error {
	a := alerted.value
	if domain.CodeOf(cause) == domain.Busy { // the source keeps the wait
		p.setbacks[u] = setback{err: cause}
		if a.Text == "" { // a limit is an answer, so the ten minutes start again
			a = alert{WatchAlert: service.WatchAlert{Cause: service.RateLimited}}
		}
		return p.raise(ctx, alerted, nil, a)
	}
	// The alert is confirmed while looks fail. If it was not, nobody has asked, as during a sleep.
	if gap := p.Now().Sub(time.Unix(a.Confirmed, 0)); !p.Once && !a.Outage.Reported && gap > 2*confirmEvery+(maxRest+1)*p.Every {
		a.Outage = forge.Outage{}
	}
	count := p.setbacks[u].count + 1
	p.setbacks[u] = setback{err: cause, count: count, rest: min(count/3, maxRest)}
	var mail []forge.Mail
	code := service.WatchSilent
	if domain.CodeOf(cause) == domain.Denied {
		code = service.WatchRefused
	}
	if a.Outage, mail = a.Outage.Fail(look, code == service.WatchRefused, cause.Error()); a.Outage.Reported {
		a.WatchAlert = service.NewWatchAlert(code, u)
		p.found[service.WatchName(u)] = ci.Facts{Outage: cause.Error()}
	}
	a.Cause = loginTrouble(cause)
	return p.raise(ctx, alerted, mail, a)
}

// loginTrouble returns the cause of an alert if a poll has failed because of the login, or else "".
func loginTrouble(err error) string {
	switch {
	case github.IsLoginRefused(err):
		return service.LoginRefused
	case github.IsLoginMissing(err) && domain.CodeOf(err) == domain.Denied: // a locked keychain is an outage
		return service.LoginMissing
	}
	return ""
}

// raise stores an alert, and confirms it often enough for status to keep showing it.
func (p *poller) raise(ctx context.Context, old record[alert], mail []forge.Mail, a alert) error {
	a.Confirmed = old.value.Confirmed
	if now := p.Now(); now.Sub(time.Unix(a.Confirmed, 0)).Abs() > confirmEvery {
		a.Confirmed = now.Unix()
	}
	return old.commit(ctx, mail, nil, func([]int64) alert { return a })
}

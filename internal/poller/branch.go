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

// branchState is what is stored about a branch between polls. All pollers of an inbox share it.
type branchState struct {
	service.BranchSummary
	State   forge.State     `json:"state"`
	Memory  json.RawMessage `json:"memory,omitempty"` // the source's cached responses
	History ci.History      `json:"history,omitzero"`
}

// alert is stored for a user while that user's polls of a branch fail, or while the branch is
// muted. tundish status shows it.
type alert struct {
	service.WatchAlert
	Outage forge.Outage `json:"outage,omitzero"`
}

// alertConfirmInterval is how often a lasting alert is stored again, so that it does not count as
// stale.
const alertConfirmInterval = service.WatchAlertAge / 6

var errHeadMoved = errors.New("the branch has a new head")

// pollBranch polls a branch and stores the result. It polls again, up to three times in all, if a
// push or another poller has overtaken it. It returns only errors of the database or of ctx; an
// error of the forge becomes a backoff.
func (p *poller) pollBranch(ctx context.Context, src source, u session.Upstream) error {
	for range 3 {
		if err := p.poll(ctx, src, u); !errors.Is(err, app.ErrStateChanged) && !errors.Is(err, errHeadMoved) {
			return err
		}
	}
	return nil
}

// poll makes one attempt to poll a branch, and to publish and store what has changed. It returns
// errHeadMoved or app.ErrStateChanged if the result was out of date before it could be stored.
func (p *poller) poll(ctx context.Context, src source, u session.Upstream) error {
	old, err := load[branchState](ctx, p, service.WatchBranches+service.WatchName(u))
	if err != nil {
		return err
	}
	storedAlert, err := p.loadAlert(ctx, u)
	if err != nil {
		return err
	}

	look, memory, err := src.Look(ctx, u.Repo, u.Branch, old.value.State, old.value.Memory)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return p.recordFailedPoll(ctx, u, look, storedAlert, err)
	}

	history := old.value.History.AfterPoll(look)
	look.Details.PreviousGroups = history.PreviousGroups()
	look.Details.StartSeconds = ci.PeriodsAwaitingChecks * p.quietSeconds()
	look.Details.StoredByEarlierRelease = old.value.History.IsFromEarlierRelease()
	change := forge.Next(old.value.State, look, p.Trust)
	if len(change.Mail) > 0 && src.HasMoved(ctx, look, memory) { // reading the logs may have taken a while
		return errHeadMoved
	}
	if ctx.Err() != nil { // the cancellation may have cut short the reading of logs
		return ctx.Err()
	}
	if change.Mail, err = p.withoutRepeatedPass(ctx, u, change.Mail); err != nil {
		return err
	}

	var state forge.State
	summary := summarize(old.value.BranchSummary, look, change.Verdict)
	history = history.AfterMail(look, change.Mail)
	err = old.commit(ctx, change.Mail, change.Withdraw, func(ids []int64) branchState {
		state = change.State(ids)
		return branchState{summary, state, memory, history}
	})
	if code := domain.CodeOf(err); code == domain.Invalid || code == domain.Payload { // the state is too large, which must not stop other branches
		return p.recordFailedPoll(ctx, u, look, storedAlert, err)
	} else if err != nil {
		return err
	}

	p.recordVerdict(u, commitVerdict{old.value.State.Head, verdict.State(old.value.Checks)}, look.Head, change)
	delete(p.backoffs, u)
	p.summaries[service.WatchName(u)] = summary
	p.roundFacts[service.WatchName(u)] = ci.Facts{Look: &look, Verdict: change.Verdict, History: history, Muted: state.Muted()}
	if !state.Muted() {
		return storedAlert.delete(ctx)
	}
	return p.saveAlert(ctx, storedAlert, nil, alert{WatchAlert: service.NewWatchAlert(service.WatchMuted, u)})
}

// recordFailedPoll backs off from a branch whose poll has failed, and updates its alert. That may
// publish a mail about the outage.
func (p *poller) recordFailedPoll(ctx context.Context, u session.Upstream, look forge.Look, storedAlert record[alert], cause error) error {
	p.backoffs[u] = p.backoffs[u].afterFailure(cause)

	// While polls fail, they keep confirming the alert. A longer gap means that nobody polled,
	// as when the machine was asleep.
	longestGap := 2*alertConfirmInterval + (maxSkippedRounds+1)*p.Every
	wasAsleep := !p.Once && p.Now().Sub(time.Unix(storedAlert.value.Confirmed, 0)) > longestGap

	next, mail := storedAlert.value.afterFailure(u, look, cause, wasAsleep)
	if next.Outage.Reported && !isRateLimit(cause) {
		p.roundFacts[service.WatchName(u)] = ci.Facts{Outage: cause.Error()}
	}
	return p.saveAlert(ctx, storedAlert, mail, next)
}

// afterFailure returns the alert after a poll of the branch u has failed with cause, and any mail
// that reports the outage. wasAsleep says that polling had paused, so that the time since the
// last failure does not count as an outage.
func (a alert) afterFailure(u session.Upstream, look forge.Look, cause error, wasAsleep bool) (alert, []forge.Mail) {
	if isRateLimit(cause) {
		if a.Text == "" { // the forge is responding, so an unreported outage is over
			a = alert{WatchAlert: service.WatchAlert{Cause: service.RateLimited}}
		}
		return a, nil
	}

	if wasAsleep && !a.Outage.Reported {
		a.Outage = forge.Outage{}
	}
	refused := domain.CodeOf(cause) == domain.Denied
	var mail []forge.Mail
	a.Outage, mail = a.Outage.Fail(look, refused, cause.Error())
	if a.Outage.Reported {
		code := service.WatchSilent
		if refused {
			code = service.WatchRefused
		}
		a.WatchAlert = service.NewWatchAlert(code, u)
	}
	a.Cause = loginTrouble(cause)
	return a, mail
}

func isRateLimit(err error) bool { return domain.CodeOf(err) == domain.Busy }

// loadAlert reads this user's alert about a branch. Its value is zero if there is none.
func (p *poller) loadAlert(ctx context.Context, u session.Upstream) (record[alert], error) {
	return load[alert](ctx, p, service.WatchAlerts+service.WatchName(u)+" "+p.User)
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

// saveAlert stores an alert together with any mail. It renews the alert's Confirmed time often
// enough for status to keep showing it.
func (p *poller) saveAlert(ctx context.Context, old record[alert], mail []forge.Mail, a alert) error {
	a.Confirmed = old.value.Confirmed
	if now := p.Now(); now.Sub(time.Unix(a.Confirmed, 0)).Abs() > alertConfirmInterval {
		a.Confirmed = now.Unix()
	}
	return old.commit(ctx, mail, nil, func([]int64) alert { return a })
}

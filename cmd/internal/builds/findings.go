package builds

import (
	"context"
	"os"
	"slices"
	"sync"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/forges"
)

const (
	// outageGrace is how long polls may fail before a finding says so. Single failures are common.
	outageGrace = time.Minute
	// outageAlertAge is how long an alert still counts as part of the current outage after a poller
	// last confirmed it. During an outage, the poller confirms each alert about twice in that time.
	outageAlertAge = WatchAlertAge / 3
)

// Finding is a problem with a watched branch or with polling, together with its remedy. The fields
// mean the same as in service.Finding, as which it reaches the user.
type Finding struct {
	Text, Remedy string
	Command      []string
	Agent        string // set if the finding concerns an agent's branch
	IsWrong      bool   // the problem will not go away by itself

	Key, Topic     string // set if the user is to be notified
	Once, Flickers bool

	Wait   waiting.Wait     // set if the finding is about a wait
	Branch session.Upstream // set if the finding is about work, which the user may set aside
}

// Report returns the watched branches with what each waits for. Its findings say why a forge cannot be
// polled, and which branches the user should know of (SEE-4).
func (b *Builds) Report(ctx context.Context) (_ []BranchStatus, _ []Finding, err error) {
	in := b.Inbox
	sessions := b.Sessions
	now := b.Now().Local()

	facts := buildFacts{now: now, folderExists: folderExists}
	facts.observe = func(s *session.Record) session.Availability { return sessions.Availability(ctx, in, s, now) }
	open := sync.OnceValue(sessions.Living)
	facts.readLocal = func(branch WatchedBranch) waiting.Local { return readLocal(branch, open(), facts.observe) }

	if facts.alerts, err = readAlerts(ctx, in, now, WatchAlertAge); err != nil {
		return nil, nil, err
	}
	if facts.branches, err = b.Branches(ctx); err != nil {
		return nil, nil, err
	}
	if facts.landings, err = b.readLandings(ctx, facts.branches); err != nil {
		return nil, nil, err
	}

	if len(facts.branches)+len(facts.alerts) > 0 {
		facts.servers = b.Servers()
	}
	if len(facts.branches) > 0 && sessions.PollerPID() == 0 {
		facts.pollerIsDown = true
		facts.pollerError = sessions.PollerError()
	}

	statuses := facts.statuses()
	aboutTrust, err := b.trustFindings(ctx)
	return statuses, append(facts.findingsWith(statuses), aboutTrust...), err
}

func folderExists(path string) bool {
	_, err := os.Stat(path)
	return !os.IsNotExist(err)
}

// buildFacts is everything that the findings about builds depend on. Its methods read nothing else.
type buildFacts struct {
	now          time.Time // in the person's time zone
	servers      forges.Servers
	alerts       []storedAlert
	branches     []WatchedBranch
	landings     []landing
	pollerIsDown bool
	pollerError  string // why the poller has ended, if it said so

	observe      func(*session.Record) session.Availability
	folderExists func(string) bool
	readLocal    func(WatchedBranch) waiting.Local
}

// findingsWith returns the problems of polling, followed by the branches whose waits are listed.
func (f buildFacts) findingsWith(statuses []BranchStatus) []Finding {
	return slices.Concat(f.pollerFindings(), f.serverFindings(), f.alertFindings(), f.redBaseFindings(), waitFindings(statuses))
}

// pollerFindings reports a poller that does not run although an open session relies on it.
func (f buildFacts) pollerFindings() []Finding {
	isNeeded := slices.ContainsFunc(f.branches, func(b WatchedBranch) bool { return b.Session != nil })
	switch {
	case !f.pollerIsDown || !isNeeded:
		return nil
	case f.pollerError != "":
		return []Finding{{
			IsWrong: true, Key: "poller", Topic: "poller", Command: []string{"watch", "--once"},
			Flickers: true, // the finding disappears briefly whenever the poller restarts
			Text:     "tundish watch has stopped: " + f.pollerError,
		}}
	}
	return []Finding{{
		Command: []string{"doctor"},
		Text:    "tundish watch does not run now, so no build is seen", Remedy: "the next prompt in any session starts it",
	}}
}

// serverFindings reports, for each forge, the most serious of the problems that affect all branches on a server.
func (f buildFacts) serverFindings() (findings []Finding) {
	for _, forge := range forges.All() {
		if finding := f.serverFinding(forge); finding.Text != "" {
			findings = append(findings, finding)
		}
	}
	return findings
}

// serverFinding returns a finding without a text if no server of a forge has a problem. The remedy does not
// name the server, because a forged alert could then send the user to log in at another one (WATCH-11).
func (f buildFacts) serverFinding(forge forges.Forge) Finding {
	var server forges.Server // of the alert that anyAlert has found
	anyAlert := func(matches func(storedAlert) bool) bool {
		i := slices.IndexFunc(f.alerts, func(a storedAlert) bool { return a.isOwn && a.Forge == forge.Kind && f.isCurrent(a) && matches(a) })
		if i >= 0 {
			server = f.servers.Server(f.alerts[i].branch.Server)
		}
		return i >= 0
	}
	hasCause := func(cause string) bool { return anyAlert(func(a storedAlert) bool { return a.Cause == cause }) }
	isUnreportedOutage := func(a storedAlert) bool {
		return a.Text == "" && !a.IsPartial && a.Outage.Since != 0 && f.now.Sub(time.Unix(a.Outage.Since, 0)) >= outageGrace
	}

	const unseen = ", so no build or review is seen"
	finding := Finding{Command: []string{"watch", "--once"}}
	logIn, variable := "run "+forge.BareLoginCommand(), forge.UsualVariable()
	switch {
	case hasCause(LoginRefused):
		finding.IsWrong, finding.Text = true, forge.Title+" refuses the login"+unseen
		finding.Remedy = forge.BeforeNewLogin() + logIn + "; if your sessions have a token in a variable such as " + variable + ", renew that and restart them"
	case hasCause(LoginMissing):
		finding.IsWrong, finding.Text = true, "there is no login for "+forge.Title+unseen
		finding.Remedy = "install " + forge.Tool + " and " + logIn + ", or start your sessions with a token in " + variable
	case hasCause(RateLimited):
		finding.Text = forge.Title + "'s rate limit is reached" + unseen + " for now"
		finding.Remedy = "tundish goes on by itself when the limit resets"
	case anyAlert(isUnreportedOutage):
		finding.Text = forge.Title + " does not answer" + unseen + " for now"
	}
	if finding.IsWrong {
		finding.Key, finding.Topic = forge.Names[0]+" login", forge.Title+" login"
		if server.TokenFile != "" { // it goes before any other login
			finding.Remedy = "write a valid token into the token_file that watch.hosts names"
		}
	}
	return finding
}

// isCurrent reports whether an alert is up to date. That is so if its branch is still polled,
// because the poller removes the alert once the problem is over. If no session has a branch, every
// alert counts as up to date, because the user then runs tundish watch by hand.
func (f buildFacts) isCurrent(alert storedAlert) bool {
	return len(f.branches) == 0 || f.isAboutSessionBranch(alert)
}

func (f buildFacts) isAboutSessionBranch(alert storedAlert) bool {
	return slices.ContainsFunc(f.branches, func(b WatchedBranch) bool { return b.Same(alert.branch) })
}

// alertFindings reports the alerts about single branches. Their commands name no repository,
// because a forged alert could then trick the user into polling a foreign one.
func (f buildFacts) alertFindings() (findings []Finding) {
	for _, alert := range f.alerts {
		isAboutServer := alert.isOwn && alert.Cause != "" // serverFindings reports it
		if alert.Text == "" || isAboutServer || f.isAboutEndedWatch(alert) {
			continue
		}

		worded := NewWatchAlert(alert.Code, alert.branch)
		if alert.IsPartial {
			worded.Text = alert.branch.Branch + " of " + alert.branch.Repo + " can be read only in part"
		}

		finding := Finding{Key: alert.name, Text: worded.Text, Command: worded.Do}
		if alert.Code == WatchMuted {
			finding.Branch = alert.branch
		}
		if alert.isOwn && alert.Code != WatchMuted && f.isCurrent(alert) {
			finding.IsWrong = true
		}
		if alert.isOwn && alert.Code == WatchUnreachable {
			finding.Key = f.outageKey(alert)
			// An outdated alert has no key, but gets it back when the user polls again or the last
			// session quits. That must not cause another notification.
			finding.Flickers = !f.isAboutSessionBranch(alert)
		}

		findings = append(findings, finding)
	}
	return findings
}

// outageKey returns the Finding.Key for an alert about an unreachable branch. An outage affects all
// branches of a forge, so their alerts share one key and cause one notification. An outdated alert gets no
// key, because it would suppress the notification of the next outage.
func (f buildFacts) outageKey(alert storedAlert) string {
	if f.isCurrent(alert) || f.now.Sub(time.Unix(alert.Confirmed, 0)) < outageAlertAge {
		return alert.Forge.Forge().Names[0] + " outage"
	}
	return ""
}

// isAboutEndedWatch reports whether an alert is about a failed poll of a branch whose session is
// closed, and which is no longer watched. Nobody waits for that poll, and the branch has a finding
// of its own if it is red or unfinished.
func (f buildFacts) isAboutEndedWatch(alert storedAlert) bool {
	if alert.Code == WatchMuted {
		return false
	}
	return slices.ContainsFunc(f.branches, func(b WatchedBranch) bool {
		hasEnded := b.Session == nil && b.Closed.State != rules.Watching && !b.Closed.HasOpenPull
		return hasEnded && b.Same(alert.branch)
	})
}

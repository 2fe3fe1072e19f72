package doctor

import (
	"context"
	"errors"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

const aboutLogin = "login"

// checkLogins checks the login at each server in watch.hosts. It asks only the servers about which the poller
// knows nothing, because the sessions may have another token than this shell (WATCH-18.5).
func (d *diagnosis) checkLogins(ctx context.Context) {
	configuration, _, _ := d.deps.Database.Configuration() // checkInbox has reported its error
	listed := configuration.Watch.Hosts
	for _, name := range listed.Names() {
		untried := "the login at " + name + " is not tried"
		switch unapproved := d.deps.Database.CheckServersApproved(); {
		case d.contacts[name] == builds.Read:
			d.good(aboutLogin, "tundish watch reads "+name)
		case d.contacts[name] == builds.HeldBack:
			d.add(aboutLogin, settings.Unknown, untried+", because its rate limit is reached", "")
		case unapproved != nil:
			d.add(aboutLogin, settings.Unknown, untried+": "+unapproved.Error(), "")
		case len(host.Enclosing(d.deps.Getenv)) > 0:
			d.add(aboutLogin, settings.Unknown, untried+" in an agent's shell", "run tundish doctor in a terminal")
		case d.deps.AskAccount == nil:
			d.bad(aboutLogin, untried+", and its builds are not seen, because tundish-net is missing", "install it beside tundish")
		default:
			d.tryLogin(ctx, listed.Server(name))
		}
	}

	d.checkUnwatchedServers(listed)
}

func (d *diagnosis) tryLogin(ctx context.Context, server forges.Server) {
	account, err := d.deps.AskAccount(ctx, server)
	_, concernsLogin := errors.AsType[builds.LoginError](err)
	switch {
	case concernsLogin && domain.CodeOf(err) == domain.Denied && d.watchesBuilds():
		d.bad(aboutLogin, forges.TextForPerson(err), "")
	case err != nil:
		d.add(aboutLogin, settings.Unknown, forges.TextForPerson(err), "")
	case account == "":
		d.add(aboutLogin, settings.Unknown, server.Name+" does not say whose token it received", "check the token's rights, and kind and api in watch.hosts")
	default:
		d.good(aboutLogin, server.Name+" accepts the token of "+domain.Shorten(account))
	}
}

// watchesBuilds reports whether any session would miss mail without a login.
func (d *diagnosis) watchesBuilds() bool {
	place, err := d.deps.Place()
	return d.deps.Database.Sessions().IsPollerNeeded() || err == nil && setup.AnyHostWatchesBuilds(place)
}

// checkUnwatchedServers names the servers of open sessions that the poller skips.
func (d *diagnosis) checkUnwatchedServers(listed forges.Servers) {
	var names []string
	for _, s := range d.deps.Database.Sessions().Living() {
		if name := s.UnwatchedServer(listed); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
			d.add(aboutLogin, settings.Note, s.Name+" hears of no builds, because "+name+" is not watched",
				forges.HowToWatch(shell.Call(d.deps.Database.GlobalFlags()), name))
		}
	}
}

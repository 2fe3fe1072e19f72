package setup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/builds/login"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

// AddServer makes the request watch a server of a forge. given is the server's name, which may have a scheme
// and a port, or the address of its API. For a name alone, an entry in watch.hosts says where the API is, or
// else the login of the forge's tool (WATCH-18.3).
func (r *Request) AddServer(ctx context.Context, deps Deps, forge forges.Forge, given string) error {
	flag := "--" + forge.Names[0]
	name, entry, ok := forge.ParseServer(given)
	switch {
	case !ok:
		return domain.Invalidf("write HOST, HOST:PORT, or an address such as https://HOST/FOLDER"+forge.APIPath,
			"%s %q is not a server", flag, domain.Shorten(given[strings.LastIndex(given, "@")+1:]))
	case name == forges.PublicGitHub:
		return domain.Invalidf("use --watch", "%s is not a %s server", name, forge.Title)
	}
	configuration, _, err := deps.Database.Configuration()
	if err != nil {
		return err
	}

	isNameAlone := strings.EqualFold(given, name)
	listed, isListed := configuration.Watch.Hosts[name]
	switch {
	case isListed && (listed.Kind != entry.Kind || !isNameAlone && !sameAPI(name, listed, entry)):
		file, _ := deps.Database.ConfigurationFile() // it has just been read
		return domain.Invalidf("change or delete its entry in "+file, "watch.hosts has %s already, with another kind or API", name)
	case isListed:
		entry = listed
	case isNameAlone:
		entry.API = login.Servers(ctx, deps.Lookup, forge, deps.Getenv)[name].API
	}
	if reason := config.CheckAPIAddress(entry.API); entry.API != "" && reason != "" {
		return domain.Invalidf("", "%s %s: %s", flag, name, reason)
	}
	if earlier, isRepeated := r.Servers[name]; isRepeated && earlier != entry {
		return domain.Invalidf("give it once", "%s was given twice, with another kind or API", name)
	}
	r.watchServers(forges.Servers{name: entry})
	return nil
}

func sameAPI(name string, a, b forges.Entry) bool {
	return forges.Servers{name: a}.Server(name).API == forges.Servers{name: b}.Server(name).API
}

func (r *Request) watchServers(servers forges.Servers) {
	if r.Servers == nil {
		r.Servers = forges.Servers{}
	}
	maps.Copy(r.Servers, servers)
	r.Watch = settings.On
}

// knownServers returns the servers that watch.hosts lists once a request is carried out.
func (d Deps) knownServers(r Request) forges.Servers {
	configuration, _, _ := d.Database.Configuration() // without one, there are none
	known := forges.Servers{}
	maps.Copy(known, configuration.Watch.Hosts)
	maps.Copy(known, r.Servers)
	return known
}

// OtherServers returns the names of those known servers that are not GitHub's, sorted.
func (d Deps) OtherServers(r Request) []string {
	known := d.knownServers(r)
	return slices.DeleteFunc(known.Names(), func(name string) bool { return known[name].Kind == forges.GitHub })
}

// unlistedLogins returns the servers at which a forge's tool is logged in, and which init could add to known.
// skipped says why each of the others must get no token.
func (d Deps) unlistedLogins(ctx context.Context, known forges.Servers) (found forges.Servers, skipped []string) {
	found = forges.Servers{}
	for _, forge := range forges.Listable() {
		for name, entry := range login.Servers(ctx, d.Lookup, forge, d.Getenv) {
			if known.Watches(name) {
				continue
			}
			if reason := config.CheckAPIAddress(entry.API); entry.API != "" && reason != "" {
				skipped = append(skipped, "Skipped the login of "+forge.Tool+" at "+name+": "+domain.Escape(reason)+".")
			} else if _, err := planConfiguration(d.Database, forges.Servers{name: entry}, false); err == nil {
				found[name] = entry
			}
		}
	}
	slices.Sort(skipped)
	return found, skipped
}

// planConfiguration returns the one change that adds servers to watch.hosts, unless they are listed, and
// perhaps the review apps to watch.trust. The change is nil if there is nothing to add.
func planConfiguration(db Database, servers forges.Servers, trustsApps bool) (*settings.Change, error) {
	configuration, _, _ := db.Configuration() // the request has read it
	names := slices.DeleteFunc(servers.Names(), configuration.Watch.Hosts.Watches)
	if len(names) == 0 && !trustsApps {
		return nil, nil //nolint:nilnil // see the comment
	}

	path, _ := db.ConfigurationFile()
	change, err := settings.Edit(path, func(text []byte) (_ []byte, err error) {
		for _, name := range slices.Backward(names) {
			if text, err = config.WithServer(text, name, servers[name]); err != nil {
				return nil, err
			}
		}
		if trustsApps {
			return config.WithTrust(text, ReviewApps())
		}
		return text, nil
	})
	if err == nil && change.Writable() == nil {
		return change, nil
	}

	var lines []string
	for _, name := range names {
		lines = append(lines, config.ServerLine(name, servers[name]))
	}
	return nil, &domain.Error{
		Code: domain.Denied, Text: "init cannot change " + path, Err: err,
		Remedy: "add this to watch.hosts there, and run init again: " + strings.Join(lines, ", "),
	}
}

// planSettings adds the change of tundish's own configuration to the first host's changes. Without the review
// apps, the setup still works, so it only adds a note if they cannot be listed.
func (plan *Plan) planSettings() error {
	r, db := plan.Request, plan.deps.Database
	if len(r.Servers) == 0 && !r.TrustApps {
		return nil
	}
	first := plan.Hosts[0]
	change, err := planConfiguration(db, r.Servers, r.TrustApps)
	if err != nil && r.TrustApps {
		path, _ := db.ConfigurationFile() // OpenQuestions has read it
		first.note("init cannot change " + path + "; to hear review apps, list them there in watch.trust: " + strings.Join(ReviewApps(), ", "))
		change, err = planConfiguration(db, r.Servers, false)
	}
	if change != nil {
		first.Changes = append(first.Changes, change)
	}
	return err
}

// restartPoller replaces the poller if the request names a server, because a poller reads watch.hosts only at
// its start.
func (plan *Plan) restartPoller(ctx context.Context, report *Report) {
	if len(plan.Request.Servers) == 0 {
		return
	}
	if err := plan.deps.Database.RestartPoller(ctx); err != nil {
		report.ToDo = append(report.ToDo, fmt.Sprintf("quit all sessions once (tundish watch could not be restarted: %v)", err))
	}
}

// loginSteps returns what the user must do so that the poller finds a token for each server.
func (d Deps) loginSteps(ctx context.Context, servers forges.Servers) (steps []string) {
	if len(servers) == 0 && !HasGitHubLogin(ctx, d.Lookup, d.Getenv) {
		return []string{"run gh auth login, or set GH_TOKEN (no login for GitHub was found)"}
	}
	for _, name := range servers.Names() {
		if _, err := login.Find(ctx, d.Lookup, servers.Server(name), d.Getenv); err != nil {
			steps = append(steps, forges.TextForPerson(err))
		}
	}
	return steps
}

// hasLoginAtAny reports whether the poller would find a token for one of some servers.
func (d Deps) hasLoginAtAny(ctx context.Context, servers forges.Servers) bool {
	return slices.ContainsFunc(servers.Names(), func(name string) bool {
		_, err := login.Find(ctx, d.Lookup, servers.Server(name), d.Getenv)
		return err == nil
	})
}

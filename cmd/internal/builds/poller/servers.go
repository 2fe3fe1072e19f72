package poller

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/login"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// groupByServer groups branches by their server, without duplicates. A git remote can name any server, so
// only configured servers are polled and get a token (WATCH-3). unwatched has a message for each
// other server.
func (p *poller) groupByServer(ctx context.Context, all []session.Upstream) (groups [][]session.Upstream, unwatched []string) {
	var watched []session.Upstream
	for _, u := range all {
		if resolved := p.resolve(ctx, u); p.isConfiguredServer(resolved.Server) {
			watched = append(watched, resolved)
		} else {
			unwatched = append(unwatched, p.notWatchedText(u.Server))
		}
	}

	slices.SortFunc(watched, func(a, b session.Upstream) int { return strings.Compare(builds.BranchKey(a), builds.BranchKey(b)) })
	watched = slices.Compact(watched)
	for i, u := range watched {
		if i == 0 || watched[i-1].Server != u.Server {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], u)
	}

	slices.Sort(unwatched)
	return groups, slices.Compact(unwatched)
}

// saveRealServers records the real names of the branches' servers. Summaries and mail have the real name,
// so other processes need it to find them (WATCH-3.8).
func (p *poller) saveRealServers(ctx context.Context, branches ...session.Upstream) {
	realNames := rules.RealServers{}
	for _, u := range branches {
		if u.Server != rules.PublicGitHub {
			realNames[u.Server] = p.resolveServer(ctx, u.Server)
		}
	}
	wasInterrupted := ctx.Err() != nil // ssh may have been stopped before it could answer
	if len(realNames) > 0 && !wasInterrupted {
		_ = p.sessions.Servers().SaveRealServers(ctx, realNames) // if this fails, the next round repeats it
	}
}

func (p *poller) notWatchedText(server string) string {
	return "branches on " + server + " are not watched; " + forges.HowToWatch(p.Builds.Program, cmp.Or(p.sshAliases[server], server))
}

// isConfiguredServer reports whether a server is github.com, or is listed in watch.hosts.
func (p *poller) isConfiguredServer(server string) bool {
	return p.Servers.Watches(server)
}

// resolve returns a branch as it is polled, with the real name in place of the server of its remote.
func (p *poller) resolve(ctx context.Context, u session.Upstream) session.Upstream {
	u.Server = p.resolveServer(ctx, u.Server)
	u.RealServer = u.Server
	return u
}

// resolveServer returns the real name of the server in a git remote, which may be an ssh alias or a tool's ssh_host.
// If ssh fails, the name that was recorded earlier still applies. Otherwise one failure would make the server
// count as not watched, and the poller would forget the red pushes of closed sessions (WATCH-3.8).
func (p *poller) resolveServer(ctx context.Context, server string) string {
	if name := canonicalServer(server); p.isConfiguredServer(name) {
		return name
	}
	if _, asked := p.sshAliases[server]; !asked {
		name := canonicalServer(cmp.Or(sshHostname(ctx, p.Lookup, server), p.sessions.Servers().RealServers()[server], server))
		if !p.isConfiguredServer(name) {
			name = cmp.Or(login.ServerOfSSHHost(ctx, p.Lookup, name, p.Getenv), name)
		}
		p.sshAliases[server] = name
	}
	return p.sshAliases[server]
}

func canonicalServer(server string) string {
	server = strings.ToLower(server)
	switch server {
	case "ssh.github.com", "www.github.com":
		return rules.PublicGitHub
	case "altssh.gitlab.com", "www.gitlab.com":
		return "gitlab.com"
	}
	return server
}

// sshHostname returns the host name that ssh's configuration gives an alias, or "" if ssh gives no
// answer. ssh -G opens no connection, but its configuration can run commands that contain the name,
// so only a plain name is passed to it.
func sshHostname(ctx context.Context, lookup searchpath.Lookup, alias string) string {
	if !forges.IsValidServerName(alias) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	cmd := lookup.Command(ctx, "ssh", "-G", alias)
	settings, _ := child.Output(cmd, time.Second) // if ssh is missing or fails, it prints no host name
	for line := range strings.Lines(string(settings)) {
		if name, ok := strings.CutPrefix(line, "hostname "); ok {
			return strings.TrimSpace(name)
		}
	}
	return ""
}

// serverStateName returns the name of the state that holds this user's memory of a server.
func (p *poller) serverStateName(server string) string { return "watch/host/" + server + " " + p.User }

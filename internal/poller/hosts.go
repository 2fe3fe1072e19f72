package poller

import (
	"context"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session"
)

// byHost groups the branches. A remote can name any host, so only those that the user has named
// get a token (WATCH-3).
func (p *poller) byHost(ctx context.Context, all []session.Upstream) (hosts [][]session.Upstream, unknown []string) {
	var watched []session.Upstream
	for _, u := range all {
		if host := p.resolve(ctx, u.Host); p.named(host) {
			u.Host = host
			watched = append(watched, u)
		} else {
			unknown = append(unknown, notWatched(u.Host))
		}
	}
	slices.SortFunc(watched, func(a, b session.Upstream) int { return strings.Compare(service.WatchName(a), service.WatchName(b)) })
	watched = slices.Compact(watched)
	for i, u := range watched {
		if i == 0 || watched[i-1].Host != u.Host {
			hosts = append(hosts, nil)
		}
		hosts[len(hosts)-1] = append(hosts[len(hosts)-1], u)
	}
	slices.Sort(unknown)
	return hosts, slices.Compact(unknown)
}

func notWatched(host string) string {
	return "branches on " + host + " are not watched; if that is a GitHub server, add it to watch.hosts in the configuration"
}

func (p *poller) named(host string) bool {
	_, ok := p.Hosts[host]
	return ok || host == "github.com"
}

// resolve returns the host behind the name in a remote, which may be an alias of ssh.
func (p *poller) resolve(ctx context.Context, host string) string {
	if name := canonical(host); p.named(name) {
		return name
	}
	if _, asked := p.aliases[host]; !asked {
		p.aliases[host] = canonical(sshHostname(ctx, host))
	}
	return p.aliases[host]
}

func canonical(host string) string {
	if host = strings.ToLower(host); host == "ssh.github.com" || host == "www.github.com" {
		return "github.com"
	}
	return host
}

// sshHostname asks ssh for its settings, which opens no connection. They can run commands with
// the name in them, so only a plain name is passed on.
func sshHostname(ctx context.Context, alias string) string {
	if strings.HasPrefix(alias, "-") || strings.Trim(strings.ToLower(alias), "abcdefghijklmnopqrstuvwxyz0123456789.-_") != "" {
		return alias
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, "ssh", "-G", alias)
	cmd.WaitDelay = time.Second
	settings, _ := cmd.Output() // without ssh there are no aliases
	for line := range strings.Lines(string(settings)) {
		if name, ok := strings.CutPrefix(line, "hostname "); ok {
			return strings.TrimSpace(name)
		}
	}
	return alias
}

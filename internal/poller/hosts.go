package poller

import (
	"cmp"
	"context"
	"os/exec"
	"slices"
	"strings"
	"time"

	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session"
)

// groupByHost groups branches by their host, without duplicates. A git remote can name any host, so
// only configured hosts are polled and get a token (WATCH-3). unwatched has a message for each
// other host.
func (p *poller) groupByHost(ctx context.Context, all []session.Upstream) (groups [][]session.Upstream, unwatched []string) {
	var watched []session.Upstream
	for _, u := range all {
		if resolved := p.resolve(ctx, u); p.isConfiguredHost(resolved.Host) {
			watched = append(watched, resolved)
		} else {
			unwatched = append(unwatched, notWatchedText(u.Host))
		}
	}
	slices.SortFunc(watched, func(a, b session.Upstream) int { return strings.Compare(service.BranchKey(a), service.BranchKey(b)) })
	watched = slices.Compact(watched)
	for i, u := range watched {
		if i == 0 || watched[i-1].Host != u.Host {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], u)
	}
	slices.Sort(unwatched)
	return groups, slices.Compact(unwatched)
}

// saveRealHosts records the real names of the branches' hosts. Summaries and mail have the real name,
// so other processes need it to find them (WATCH-3.8).
func (p *poller) saveRealHosts(ctx context.Context, branches ...session.Upstream) {
	realNames := rules.RealHosts{}
	for _, u := range branches {
		if u.Host != rules.PublicGitHub {
			realNames[u.Host] = p.resolveHost(ctx, u.Host)
		}
	}
	wasInterrupted := ctx.Err() != nil // ssh may have been stopped before it could answer
	if p.HostRecords != nil && len(realNames) > 0 && !wasInterrupted {
		_ = p.HostRecords.SaveRealHosts(ctx, realNames) // if this fails, the next round repeats it
	}
}

func notWatchedText(host string) string {
	return "branches on " + host + " are not watched; if that is a GitHub server, add it to watch.hosts in the configuration"
}

// isConfiguredHost reports whether a host is github.com, or is listed in watch.hosts.
func (p *poller) isConfiguredHost(host string) bool {
	return rules.IsWatchedServer(host, p.Hosts)
}

// resolve returns a branch as it is polled, with the real name in place of the host of its remote.
func (p *poller) resolve(ctx context.Context, u session.Upstream) session.Upstream {
	u.Host = p.resolveHost(ctx, u.Host)
	u.RealHost = u.Host
	return u
}

// resolveHost returns the real name of the host in a git remote, which may be an ssh alias. If ssh
// fails, the name that was recorded earlier still applies. Otherwise one failure would make the host
// count as not watched, and the poller would forget the red pushes of closed sessions (WATCH-3.8).
func (p *poller) resolveHost(ctx context.Context, host string) string {
	if name := canonicalHost(host); p.isConfiguredHost(name) {
		return name
	}
	if _, asked := p.sshAliases[host]; !asked {
		p.sshAliases[host] = canonicalHost(cmp.Or(sshHostname(ctx, host), p.recordedHosts()[host], host))
	}
	return p.sshAliases[host]
}

// recordedHosts returns the real names that pollers have recorded so far.
func (p *poller) recordedHosts() rules.RealHosts {
	if p.HostRecords == nil {
		return nil
	}
	return p.HostRecords.RealHosts()
}

func canonicalHost(host string) string {
	host = strings.ToLower(host)
	if host == "ssh.github.com" || host == "www.github.com" {
		return rules.PublicGitHub
	}
	return host
}

// sshHostname returns the host name that ssh's configuration gives an alias, or "" if ssh gives no
// answer. ssh -G opens no connection, but its configuration can run commands that contain the name,
// so only a plain name is passed to it.
func sshHostname(ctx context.Context, alias string) string {
	if strings.HasPrefix(alias, "-") || strings.Trim(strings.ToLower(alias), "abcdefghijklmnopqrstuvwxyz0123456789.-_") != "" {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, "ssh", "-G", alias)
	cmd.WaitDelay = time.Second
	settings, _ := cmd.Output() // if ssh is missing or fails, it prints no host name
	for line := range strings.Lines(string(settings)) {
		if name, ok := strings.CutPrefix(line, "hostname "); ok {
			return strings.TrimSpace(name)
		}
	}
	return ""
}

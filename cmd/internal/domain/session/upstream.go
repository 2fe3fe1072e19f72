package session

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/forges"
)

// PublicGitHub is GitHub's own server, as opposed to an Enterprise server.
const PublicGitHub = forges.PublicGitHub

// Upstream is a branch on a server.
type Upstream struct {
	Server string `json:"Host"` // as in the remote's address, where it may be an ssh alias; without the port
	Repo   string // such as me/app
	Branch string

	// RealServer is the name that the poller has found for Server, in lower case. It is empty until then.
	// It is not stored with the branch, because an alias can change: see [RealServers].
	RealServer string `json:"-"`
}

// KnownServer returns the real name of the branch's server, or "" if that is not known yet.
func (u Upstream) KnownServer() string {
	if u.Server == PublicGitHub {
		return PublicGitHub
	}
	return u.RealServer
}

// Same reports whether two values may name the same branch. Use it in place of ==. It is not
// transitive: a branch whose server is not known yet is the same as its namesakes on all servers,
// which differ from each other (SES-9.14).
func (u Upstream) Same(other Upstream) bool {
	return u.Branch == other.Branch && u.SameRepository(other)
}

// SameRepository reports whether two branches are in the same repository. It ignores the case of
// Repo. A server whose real name is not known may be an alias of any other, so it matches them all.
func (u Upstream) SameRepository(other Upstream) bool {
	return strings.EqualFold(u.Repo, other.Repo) && u.MayBeOn(other.KnownServer())
}

// MayBeOn reports whether the branch may be on a server. An empty name stands for an unknown one.
func (u Upstream) MayBeOn(server string) bool {
	return server == "" || u.KnownServer() == "" || u.KnownServer() == server
}

// OnServer returns the words that tell the branch from a namesake in a list, such as " on github.com".
// It is empty if no other server has a branch of that name in the list.
func (u Upstream) OnServer(list []Upstream) string {
	isNamesake := func(other Upstream) bool { return other.Branch == u.Branch && !u.MayBeOn(other.KnownServer()) }
	if slices.ContainsFunc(list, isNamesake) {
		return " on " + u.KnownServer()
	}
	return ""
}

// BranchToAskAbout returns the branch for which tundish ci requests the verdict of a commit. pushedTo
// lists where the commit was pushed, the latest first, and target is the branch that git push would
// write to. The latest push counts, unless it went to a mirror: a watched server goes before one that
// is not, and among those that are watched, the target's goes first (SES-9.23).
func BranchToAskAbout(pushedTo []Upstream, target Upstream, configured forges.Servers) Upstream {
	serverOf := func(branch Upstream) string { return cmp.Or(branch.KnownServer(), branch.Server) }
	isWatched := func(branch Upstream) bool { return configured.Watches(serverOf(branch)) }
	for _, fits := range []func(Upstream) bool{
		func(branch Upstream) bool { return isWatched(branch) && serverOf(branch) == serverOf(target) },
		isWatched,
		func(Upstream) bool { return true },
	} {
		if i := slices.IndexFunc(pushedTo, fits); i >= 0 {
			return pushedTo[i]
		}
	}
	return target
}

// RealServers maps the servers in git remotes, which may be ssh aliases, to their real names. Only the
// poller runs ssh to find them, and it records them for the other processes (WATCH-3.8).
type RealServers map[string]string

// Resolve returns a branch with its RealServer, if that is recorded.
func (servers RealServers) Resolve(u Upstream) Upstream {
	u.RealServer = cmp.Or(servers[u.Server], u.RealServer)
	return u
}

// ResolvePushes sets the RealServer of all pushes and candidates.
func (servers RealServers) ResolvePushes(p *Pushes) {
	for i, push := range p.Branches {
		p.Branches[i].Upstream = servers.Resolve(push.Upstream)
	}
	for i, candidate := range p.Candidates {
		p.Candidates[i].Upstream = servers.Resolve(candidate.Upstream)
	}
}

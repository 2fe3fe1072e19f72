package forges

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// PublicGitHub is the only server that is watched without being listed.
const PublicGitHub = "github.com"

// Entry is a server's entry in watch.hosts. The zero value describes a GitHub server with the default API address.
type Entry struct {
	Kind      Kind   `json:"kind,omitempty"`
	API       string `json:"api,omitempty"`
	TokenFile string `json:"token_file,omitempty"`
}

// Servers is the watch.hosts setting. Its keys are lowercase server names.
type Servers map[string]Entry

// Watches reports whether the poller polls the named server (WATCH-3).
func (listed Servers) Watches(name string) bool {
	_, isListed := listed[name]
	return isListed || name == PublicGitHub
}

// Names returns the names of the servers, sorted.
func (listed Servers) Names() []string { return slices.Sorted(maps.Keys(listed)) }

// Entry returns the entry for a server of this kind whose API is located under the given address.
func (f Forge) Entry(name, address string) Entry {
	address = strings.TrimSuffix(strings.TrimRight(address, "/"), f.APIPath)
	if strings.EqualFold(address, "https://"+name) {
		return Entry{Kind: f.Kind}
	}
	return Entry{Kind: f.Kind, API: address + f.APIPath}
}

// ParseServer parses either a server name, with an optional scheme and port, or the address of the server's API. It
// rejects an address with any other path, since that is usually the path of a repository.
func (f Forge) ParseServer(text string) (name string, entry Entry, ok bool) {
	scheme, rest, hasScheme := strings.Cut(text, "://")
	if !hasScheme {
		scheme, rest = "https", text
	}
	authority, path, _ := strings.Cut(strings.TrimRight(rest, "/"), "/")
	name, port, hasPort := strings.Cut(strings.ToLower(authority), ":")
	_, portErr := strconv.ParseUint(port, 10, 16)
	isAPIOrRoot := path == "" || strings.HasSuffix("/"+path, f.APIPath)
	ok = IsValidServerName(name) && (!hasPort || portErr == nil) && isAPIOrRoot && domain.Plain(text)
	return name, f.Entry(name, scheme+"://"+strings.ToLower(authority)+"/"+path), ok
}

// Approval returns the servers in the form used to store the user's approval of them (WATCH-3.7). If an entry sets only
// API, its value is just that address, which matches the approvals stored by release 0.3.0.
func (listed Servers) Approval() map[string]string {
	approval := map[string]string{}
	for name, entry := range listed {
		approval[name] = entry.API
		if entry != (Entry{API: entry.API}) {
			approval[name] = domain.JSON(entry)
		}
	}
	return approval
}

// Server is a watched server, with everything needed to reach it.
type Server struct {
	Forge
	Name      string
	API       string // the base URL, without a trailing slash
	TokenFile string
	// IsOnlyOfKind indicates that no other server of its kind is listed.
	IsOnlyOfKind bool
}

// Server returns the server with the given name. An unlisted server is assumed to be a GitHub server.
func (listed Servers) Server(name string) Server {
	entry := listed[name]
	s := Server{Forge: entry.Kind.Forge(), Name: name, TokenFile: entry.TokenFile, IsOnlyOfKind: true}
	for other := range listed {
		s.IsOnlyOfKind = s.IsOnlyOfKind && (other == name || listed[other].Kind != entry.Kind)
	}
	usual := "https://" + name + s.APIPath
	if s.isCloud() {
		usual = "https://api." + name
	}
	s.API = strings.TrimRight(cmp.Or(entry.API, usual), "/")
	return s
}

func (s Server) isCloud() bool {
	return slices.ContainsFunc(s.Token.Cloud, func(cloud string) bool {
		return s.Name == cloud || strings.HasPrefix(cloud, ".") && strings.HasSuffix(s.Name, cloud)
	})
}

// Address returns the server's web address, without a trailing slash. It includes the API's port and directory if the
// API is on the same host.
func (s Server) Address() string {
	if base, isBelowPages := strings.CutSuffix(s.API, s.APIPath); isBelowPages && HostOf(base) == s.Name {
		return base
	}
	return "https://" + s.Name
}

// Repository returns a repository's name on the server. The path of an HTTP remote begins with the directory in which
// the server is installed, but the path of an SSH remote does not.
func (s Server) Repository(path string) string {
	_, folder, _ := strings.Cut(s.Address(), "://"+authorityOf(s.Address())+"/")
	if name, isInFolder := strings.CutPrefix(path, folder+"/"); isInFolder && strings.Contains(name, "/") {
		return name
	}
	return path
}

// CanHave reports whether a path looks like that of a repository on the server, rather than one of the server's web
// pages.
func (s Server) CanHave(path string) bool {
	parts := strings.Split(s.Repository(path), "/")
	isInSubgroup := s.HasSubgroups && len(parts) > 2 && !slices.Contains(parts, "-") // the pages are below that
	return (len(parts) == 2 || isInSubgroup) && !slices.ContainsFunc(parts, func(part string) bool { return strings.Trim(part, ".") == "" })
}

// RepoPage returns the address of a repository's page.
func (s Server) RepoPage(repo string) string { return s.Address() + "/" + s.Repository(repo) }

// CommitPage returns the address of a commit's page.
func (s Server) CommitPage(repo, commit string) string {
	return s.RepoPage(repo) + s.CommitPath + commit
}

// PullPage returns the address of a pull request's page. If link already points to this server, it is returned
// unchanged.
func (s Server) PullPage(repo string, number int, link string) string {
	if strings.HasPrefix(link, s.Address()+"/") || strings.HasPrefix(link, "https://"+s.Name+"/") {
		return link
	}
	return s.RepoPage(repo) + s.PullPath + strconv.Itoa(number)
}

// Fill replaces the placeholders in one of the commands from the server's [Forge].
func (s Server) Fill(command string) string { return s.FillFor("", command) }

// FillFor is like Fill, but uses the given login, which is one of [Server.LoginNames]. If login is empty, the server's
// name is used with its port, because the tool has no other way to find the port.
func (s Server) FillFor(login, command string) string {
	return strings.NewReplacer(
		"{server}", s.Name, "{address}", s.Address(), "{authority}", authorityOf(s.API), "{login}", cmp.Or(login, authorityOf(s.Address())),
	).Replace(command)
}

// LoginNames returns the names under which the forge's tool may have stored the server's login. If the server's address
// includes a port, the name depends on what the user typed when logging in.
func (s Server) LoginNames() []string {
	hasChoice := strings.Contains(strings.Join(s.Token.Query.Arguments, " "), "{login}")
	if withPort := authorityOf(s.Address()); hasChoice && withPort != s.Name {
		return []string{s.Name, withPort}
	}
	return []string{s.Name}
}

// TokenVariables returns the environment variables whose tokens may be sent to the server. getenv looks up a variable.
func (s Server) TokenVariables(getenv func(string) string) []string {
	if s.isCloud() {
		return s.Token.CloudVariables
	}
	named, isForAny := getenv(s.Token.ServerVariable), s.Token.ServerVariable == ""
	// Whoever gives a server a file keeps another server's token in the variables, if any.
	isMeantByDefault := s.TokenFile == "" && (isForAny || named == "" && s.IsOnlyOfKind)
	if isMeantByDefault || !isForAny && HostOf(named) == s.Name {
		return s.Token.Variables
	}
	return nil
}

// IsValidServerName reports whether name is 1 to 253 bytes long, contains only ASCII letters, digits, dots, hyphens and
// underscores, and does not begin with a hyphen. A valid name therefore has no scheme, port or path, and needs no
// quotes in a command or a configuration.
func IsValidServerName(name string) bool {
	const maxBytes = 253
	hasOnlyUsualCharacters := strings.Trim(strings.ToLower(name), "abcdefghijklmnopqrstuvwxyz0123456789.-_") == ""
	return name != "" && len(name) <= maxBytes && name[0] != '-' && hasOnlyUsualCharacters
}

// HowToWatch explains how to make tundish watch a server that is not listed. The advice covers each kind of forge,
// because tundish never probes a server to find out its kind. program is the prefix for suggested commands.
func HowToWatch(program, name string) string {
	if !IsValidServerName(name) { // it comes from a git remote
		name = "HOST"
	}
	var ways []string
	for _, forge := range Listable() {
		ways = append(ways, "for "+forge.Title+", run "+program+" init "+Server{Forge: forge, Name: name}.Fill(forge.InitFlags))
	}
	return strings.Join(ways, "; ") + "; for other servers, see " + program + " docs ci"
}

// HostOf returns the host of an address in lower case, without its port. The scheme is optional.
func HostOf(address string) string {
	host, _, _ := strings.Cut(authorityOf(address), ":")
	return strings.ToLower(host)
}

func authorityOf(address string) string {
	if _, rest, hasScheme := strings.Cut(address, "://"); hasScheme {
		address = rest
	}
	authority, _, _ := strings.Cut(strings.TrimSpace(address), "/")
	return authority
}

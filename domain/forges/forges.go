// Package forges provides a table of the terminology and commands for each kind of Git server, or forge. Hooks and
// rules look these up in the table, so they do not need to refer to a specific forge or link in HTTP support. The
// package also describes the servers that the user has configured.
//
// This package is not covered by the guides and may change in any release.
package forges

import (
	"slices"
	"strconv"
	"strings"
)

// Kind names a forge in the configuration and in stored states. The zero value means GitHub, because states stored by
// earlier releases do not name a forge.
type Kind string

// The values of Kind.
const (
	GitHub Kind = ""
	GitLab Kind = "gitlab"
	Gitea  Kind = "gitea"
)

// Forge is the table row that describes one kind of forge. In its commands, {server} stands for a server's name,
// {login} for the name with its port, and {address} for its web address.
type Forge struct {
	Kind  Kind
	Names []string // values of the kind key that select it, most common first
	Title string

	Pull      string // its term for a pull request
	PullShort string // the abbreviation of that term
	PullSign  string // the prefix of a pull request number

	PullPath   string // the URL segment between a repository and a pull request number
	ChecksPath string // the suffix of a pull request's URL for its checks page; empty if there is none
	CommitPath string // the URL segment between a repository and a commit

	ConflictStopsChecks bool // checks do not start for a pull request that has a conflict
	HasSubgroups        bool // a repository's name can have more than two parts

	APIPath      string // the path of the API on a server that is not listed in Cloud
	Tool         string // its command-line tool
	LoginCommand string
	// LogoutCommand removes a login. It is empty if LoginCommand replaces the old login automatically.
	LogoutCommand string
	// InitFlags are the flags that make tundish init subscribe sessions to a server's events.
	InitFlags string
	// WatchCommand follows the checks of the current branch. It is empty if Tool has no such command.
	WatchCommand string
	// MergeCommand merges the pull request for {branch} in the repository {repo}, whose address is {url}. It is empty
	// if Tool requires the pull request's number, because a sandboxed command could falsify that number.
	MergeCommand string

	Token  TokenSources
	Logins LoginList
}

// LoginList describes how tundish init finds the servers that Tool has logins for, without contacting them.
type LoginList struct {
	Arguments []string // arguments that make Tool print the servers as JSON, each with a url field
	// If Arguments is empty, the servers are the hosts in the tool's config.yml. That file is in the directory named by
	// the environment variable FolderVariable, or otherwise in Folder under the user's configuration directory.
	Folder, FolderVariable string
}

// TokenSources describes where to find a forge's token if the configuration does not specify a token file (WATCH-3).
type TokenSources struct {
	Variables []string
	// ServerVariable names the environment variable that specifies which server Variables apply to. If this field is
	// empty, they apply to any server.
	ServerVariable string
	// Cloud lists the servers that the forge's vendor runs; a leading dot matches all subdomains. These servers use
	// CloudVariables instead of Variables, and their API host is the server name prefixed with "api.".
	Cloud, CloudVariables []string

	// Query makes Tool print the token. OlderQuery is the fallback for versions of Tool that do not support Query, and
	// may be zero.
	Query, OlderQuery TokenQuery
	// AccountFlag makes Query print the token of an account that is not active. It is empty if Tool has no such flag.
	AccountFlag  string
	PathVariable string // environment variable that may hold the path to Tool
}

// TokenQuery is an invocation of a forge's tool. {authority} stands for the host and the port of the API, and {login}
// for each of [Server.LoginNames] in turn. The first group of Pattern captures the token in the output.
type TokenQuery struct {
	Arguments      []string
	Input, Pattern string
}

// All returns the table rows for all forges, starting with GitHub.
func All() []Forge {
	return []Forge{
		{
			Kind: GitHub, Names: []string{"github"}, Title: "GitHub",
			Pull: "pull request", PullShort: "PR", PullSign: "#", ConflictStopsChecks: true,
			PullPath: "/pull/", ChecksPath: "/checks", CommitPath: "/commit/",
			APIPath: "/api/v3", Tool: "gh", LoginCommand: "gh auth login --hostname {server}", WatchCommand: "gh pr checks --watch",
			MergeCommand: "gh pr merge {branch} -R {repo}", InitFlags: "--watch",
			Token: TokenSources{
				Variables: []string{"GH_ENTERPRISE_TOKEN", "GITHUB_ENTERPRISE_TOKEN"},
				Cloud:     []string{"github.com", ".ghe.com"}, CloudVariables: []string{"GH_TOKEN", "GITHUB_TOKEN"},
				Query:       TokenQuery{Arguments: []string{"auth", "token", "--hostname", "{server}"}, Pattern: `(?s)(.+)`},
				AccountFlag: "--user", PathVariable: "GH_PATH",
			},
		},
		{
			Kind: GitLab, Names: []string{"gitlab"}, Title: "GitLab",
			Pull: "merge request", PullShort: "MR", PullSign: "!", HasSubgroups: true,
			PullPath: "/-/merge_requests/", ChecksPath: "/pipelines", CommitPath: "/-/commit/",
			APIPath: "/api/v4", Tool: "glab", LoginCommand: "glab auth login --hostname {login}", WatchCommand: "glab ci status --live",
			MergeCommand: "glab mr merge {branch} -R {url}", InitFlags: "--gitlab {server}",
			Token: TokenSources{
				Variables: []string{"GITLAB_TOKEN", "GITLAB_ACCESS_TOKEN", "OAUTH_TOKEN"}, ServerVariable: "GITLAB_HOST",
				Query:      TokenQuery{Arguments: []string{"auth", "credential-helper", "--repo", "https://{login}/group/project"}, Pattern: `"token":\s*"([^"]+)"`},
				OlderQuery: TokenQuery{Arguments: []string{"auth", "git-credential", "get"}, Input: "protocol=https\nhost={login}\n\n", Pattern: `(?m)^password=(.+)`},
			},
			Logins: LoginList{Folder: "glab-cli", FolderVariable: "GLAB_CONFIG_DIR"},
		},
		{
			Kind: Gitea, Names: []string{"gitea", "forgejo"}, Title: "Gitea",
			Pull: "pull request", PullShort: "PR", PullSign: "#",
			PullPath: "/pulls/", CommitPath: "/commit/",
			APIPath: "/api/v1", Tool: "tea", LoginCommand: "tea login add --url {address}", InitFlags: "--gitea {server}",
			LogoutCommand: "tea login delete NAME",
			Token: TokenSources{
				Variables: []string{"GITEA_TOKEN"}, ServerVariable: "GITEA_INSTANCE_URL",
				Query: TokenQuery{Arguments: []string{"login", "helper", "get"}, Input: "protocol=https\nhost={authority}\n\n", Pattern: `(?m)^password=(.+)`},
			},
			Logins: LoginList{Arguments: []string{"login", "list", "--output", "json"}},
		},
	}
}

// Forge returns the table row for a kind. For an unknown kind, such as one from a tampered state, it returns the GitHub
// row.
func (k Kind) Forge() Forge {
	all := All()
	return all[max(0, slices.IndexFunc(all, func(f Forge) bool { return f.Kind == k }))]
}

// Named returns the row selected by a value of the kind key in the configuration.
func Named(name string) (forge Forge, ok bool) {
	for _, forge := range All() {
		if slices.Contains(forge.Names, strings.ToLower(name)) {
			return forge, true
		}
	}
	return forge, false
}

// Listable returns the rows for the forges whose servers tundish init can add to watch.hosts.
func Listable() []Forge {
	return slices.DeleteFunc(All(), func(f Forge) bool { return !strings.Contains(f.InitFlags, "{server}") })
}

// BareLoginCommand returns LoginCommand without its flags, so that the tool prompts for the server.
func (f Forge) BareLoginCommand() string {
	command, _, _ := strings.Cut(f.LoginCommand, " --")
	return command
}

// BeforeNewLogin returns the instruction that must precede any advice to log in again, or "" if none is needed. Some
// tools keep the old login alongside the new one, and would go on returning the old token unless it is removed.
func (f Forge) BeforeNewLogin() string {
	if f.LogoutCommand == "" {
		return ""
	}
	return "remove the old login with " + f.LogoutCommand + ", and "
}

// UsualVariable returns the environment variable in which most users keep their token.
func (f Forge) UsualVariable() string {
	return slices.Concat(f.Token.CloudVariables, f.Token.Variables)[0]
}

// Number returns the short name of a pull request, such as "#7".
func (f Forge) Number(number int) string { return f.PullSign + strconv.Itoa(number) }

// PullName returns a phrase such as "pull request #7".
func (f Forge) PullName(number int) string { return f.Pull + " " + f.Number(number) }

// CapitalPullName is like PullName, but capitalized for the start of a sentence.
func (f Forge) CapitalPullName(number int) string {
	return strings.ToUpper(f.Pull[:1]) + f.PullName(number)[1:]
}

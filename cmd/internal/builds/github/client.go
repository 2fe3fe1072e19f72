// Package github is the builds.Forge for GitHub. It polls branches through GitHub's REST API, and converts
// the responses into a forge.Look. Start reading at [Client.Look] in poll.go.
//
// It uses the types of go-github, but not that library's client. Because the program uses Go templates, the
// linker keeps all exported methods, so the library's client would add code for every endpoint.
//
// The functions named xOf reduce one of GitHub's objects to a small struct of facts, and return
// false if the object lacks a required field. Those structs are stored as JSON, mostly without
// tags, so renaming one of their fields changes stored data.
package github

import (
	"net/http"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/rest"
	"github.com/tundish-go/tundish/domain/forges"
)

const pageSize = 100

// Client polls one GitHub server. It is not safe for concurrent use.
type Client struct {
	*rest.Client
	// noFingerprint has the repositories that refuse the requests of pullsFingerprint.
	noFingerprint map[string]bool
	// required has the names of the checks that a merge requires. It is reset in each round.
	required map[targetBranch][]string
}

// Open is the [builds.OpenForge] for GitHub.
func Open(server forges.Server, process builds.Process) (builds.Forge, error) {
	return OpenWith(rest.NewTransport(), server, process)
}

// OpenWith is like Open, but sends all requests through a transport.
func OpenWith(transport http.RoundTripper, server forges.Server, process builds.Process) (builds.Forge, error) {
	client, err := rest.New(transport, server, process, rest.Dialect{
		Recorded: recordedFields(),
		Headers:  map[string]string{"Accept": "application/vnd.github+json", "X-GitHub-Api-Version": "2022-11-28"},
		PageSize: pageSize, PageParameter: "per_page", RepositoryPaths: []string{"repos/", "repositories/"},
		Rights: "read its contents, actions, commit statuses and pull requests", SwitchCommand: "gh auth switch --hostname {server}",
		SingleSignOnHeader: "X-GitHub-SSO",
		// GitHub allows 900 reads a minute. A burst on credit and the round in progress can add to the
		// share, but the total stays below half of the hourly limit.
		Limits: rest.Limits{PerMinute: 800, HeaderPrefix: "X-RateLimit-", Window: time.Hour, SharePercent: 38, Credit: 10 * time.Minute, IsUnchangedFree: true},
	})
	if err != nil {
		return nil, err
	}
	return &Client{Client: client, noFingerprint: map[string]bool{}}, nil
}

// BeginRound implements builds.Forge.
func (c *Client) BeginRound(memory []byte) {
	c.Client.BeginRound(memory)
	c.required = map[targetBranch][]string{}
}

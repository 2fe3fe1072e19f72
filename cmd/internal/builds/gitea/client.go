// Package gitea is the builds.Forge for Gitea, and for Forgejo as far as that behaves alike. Start reading at
// [Client.Look] in poll.go.
//
// Gitea has no ETags, so there is little to cache. The structs of its answers have only the fields in use.
package gitea

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/rest"
	"github.com/tundish-go/tundish/domain/forges"
)

const (
	pageSize = 50
	maxPages = 50 // of one list
	// rareCheckInterval is how often to fetch something that hardly ever changes.
	rareCheckInterval = time.Hour
)

// Client polls one Gitea server. It is not safe for concurrent use.
type Client struct {
	*rest.Client
	// recentPulls has the most recently changed pull requests of each repository. It is reset in each round.
	recentPulls map[string][]pull
}

// Open is the [builds.OpenForge] for Gitea.
func Open(server forges.Server, process builds.Process) (builds.Forge, error) {
	return OpenWith(rest.NewTransport(), server, process)
}

// OpenWith is like Open, but sends all requests through a transport.
func OpenWith(transport http.RoundTripper, server forges.Server, process builds.Process) (builds.Forge, error) {
	client, err := rest.New(transport, server, process, rest.Dialect{
		Recorded: recordedFields(),
		Headers:  map[string]string{"Accept": "application/json"},
		PageSize: pageSize, PageParameter: "limit", RepositoryPaths: []string{"repos/"},
		Rights: "read it, with the scopes read:repository, read:issue and read:user",
		Limits: rest.Limits{PerMinute: 800}, // Gitea announces none
	})
	if err != nil {
		return nil, err
	}
	return &Client{Client: client}, nil
}

// BeginRound implements builds.Forge.
func (c *Client) BeginRound(memory []byte) {
	c.Client.BeginRound(memory)
	c.recentPulls = map[string][]pull{}
}

// answer is one of Gitea's objects, or a list of them.
type answer interface {
	isValid() bool // it has the required fields
}

// list is an answer that is just a JSON array.
type list[E answer] []E

func (l list[E]) isValid() bool {
	return !slices.ContainsFunc(l, func(entry E) bool { return !entry.isValid() })
}

// get returns the answer for a path, which it does not cache.
func get[A answer](ctx context.Context, c *Client, path string) (A, error) {
	return rest.Get(ctx, c.Uncached(), path, func(found A) (A, bool) { return found, found.isValid() })
}

// listAll returns all entries of a list. It reads up to the first empty page, because a server can be set up to
// send shorter pages than were asked for, and Gitea does not always link to the next one. With an error, it returns
// the pages before it.
func listAll[A answer, E any](ctx context.Context, c *Client, path string, entries func(A) []E) (all []E, err error) {
	for page := 1; page <= maxPages; page++ {
		found, err := get[A](ctx, c, fmt.Sprint(c.FirstPage(path), "&page=", page))
		if err != nil || len(entries(found)) == 0 {
			return all, err
		}
		all = append(all, entries(found)...)
	}
	return nil, c.BadResponseError(path, fmt.Sprintf("has more than %d pages", maxPages))
}

// plainList is the entries argument of listAll for a [list].
func plainList[E answer](entries list[E]) []E { return entries }

// repoPath returns an API path within a repository. A remote's path can begin with the folder in which the
// server is installed, so only its last two parts name the repository.
func repoPath(repo, format string, args ...any) string {
	return "repos/" + rest.EscapePath(ownerAndName(repo)) + fmt.Sprintf(format, args...)
}

func ownerAndName(repo string) string {
	parts := strings.Split(repo, "/")
	return strings.Join(parts[max(0, len(parts)-2):], "/")
}

type user struct{ Login string }

func (u user) isValid() bool { return u.Login != "" }

// Package gitlab is the builds.Forge for GitLab. It polls branches through GitLab's REST API, and converts
// the responses into a forge.Look (WATCH-19). Start reading at [Client.Look] in poll.go.
//
// Its structs have the names of GitLab's fields, and only those that tundish needs. So most of them serve
// both to decode a response and to cache it.
package gitlab

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/rest"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

// GitLab counts a 304 against its rate limit. So a response is used again without any request, as long
// as nothing suggests that it has changed, for at most one of these times.
const (
	briefly = 2 * time.Minute  // what can change without a sign
	aWhile  = 10 * time.Minute // what another response vouches for
	long    = time.Hour        // what hardly ever changes
)

// Client polls one GitLab server. It is not safe for concurrent use.
type Client struct{ *rest.Client }

// Open is the [builds.OpenForge] for GitLab.
func Open(server forges.Server, process builds.Process) (builds.Forge, error) {
	return OpenWith(rest.NewTransport(), server, process)
}

// OpenWith is like Open, but sends all requests through a transport.
func OpenWith(transport http.RoundTripper, server forges.Server, process builds.Process) (builds.Forge, error) {
	limits := rest.Limits{PerMinute: 600, HeaderPrefix: "RateLimit-", Window: time.Minute, SharePercent: 70, Credit: time.Minute}
	if server.Name == "gitlab.com" {
		limits.PerMinute = 80 // its free plan allows 100
	}
	client, err := rest.New(transport, server, process, rest.Dialect{
		Recorded: recordedFields(),
		PageSize: 100, PageParameter: "per_page", RepositoryPaths: []string{"projects/"}, Limits: limits,
		Rights: "read its code, pipelines and merge requests, with the scope read_api",
	})
	if err != nil {
		return nil, err
	}
	return &Client{client}, nil
}

// response is one of GitLab's objects that can be cached as it is decoded.
type response interface {
	isValid() bool // it has the required fields
}

func get[R response](ctx context.Context, pages rest.Cache, path string) (R, error) {
	return rest.Get(ctx, pages, path, func(r R) (R, bool) { return r, r.isValid() })
}

func list[R response](ctx context.Context, pages rest.Cache, path string) ([]R, error) {
	return rest.List(ctx, pages, path, rest.PlainList, func(r *R) (R, bool) { return *r, (*r).isValid() })
}

// whileSame returns a cache that uses its pages for up to maxAge without a request, provided that the previous
// poll gave the same version for subject.
func whileSame(pages rest.Cache, subject string, version any, maxAge time.Duration) rest.Cache {
	key, stamp := versionKey(subject), domain.JSON(version)
	if string(pages.Previous[key].Facts) != stamp {
		pages.NotBefore = pages.Now().Unix() + 1
	}
	pages.Current[key] = rest.Page{Facts: json.RawMessage(stamp)}
	return pages.WithMaxAge(maxAge)
}

func versionKey(subject string) string { return "version of " + subject }

// projectPath returns an API path within a project.
func projectPath(id int64, format string, args ...any) string {
	return fmt.Sprintf("projects/%d", id) + fmt.Sprintf(format, args...)
}

// account is a user, as other objects name one.
type account struct {
	ID       int64  `json:"id,omitempty"`
	Username string `json:"username,omitempty"`
}

// unixSeconds converts one of GitLab's times. It returns 0 if there is none.
func unixSeconds(stamp string) int64 {
	at, err := time.Parse(time.RFC3339, stamp)
	if err != nil {
		return 0
	}
	return at.Unix()
}

// Package rest does what the adapters of all forges need: it sends requests with the right token, caches and
// pages their answers, obeys rate limits, and downloads logs. It never writes to a server, and sends its
// requests one at a time (WATCH-4).
//
// Start reading at [Client] and [Dialect] in client.go. Every request goes through [Get] in cache.go, except
// the download of a log, which is in log.go.
package rest

import (
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/recording"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

const (
	requestTimeout   = 15 * time.Second
	maxResponseBytes = 16 << 20
	maxRedirects     = 3
)

// PageLifetime is how long a page of the shared cache is kept after it was last fetched.
const PageLifetime = 30 * 24 * time.Hour

// Dialect says how the API of one forge differs from the others.
type Dialect struct {
	Headers map[string]string // of each request
	// PageSize is the most entries that a page of a list holds, and PageParameter is how to ask for them.
	PageSize      int
	PageParameter string
	// RepositoryPaths are the beginnings of the paths to which a renamed repository may redirect.
	RepositoryPaths []string
	Limits          Limits
	Recorded        recording.Fields

	// These are for the remedies of errors. Rights completes "check that the account may".
	Rights             string
	SwitchCommand      string // changes the account of the forge's tool; may be empty
	SingleSignOnHeader string // marks a refusal for the lack of single sign-on; may be empty
}

// Client sends requests to one server. An adapter embeds it, and so gets the methods of builds.Forge that
// concern the server as a whole. It is not safe for concurrent use.
type Client struct {
	builds.Process
	Server forges.Server

	dialect    Dialect
	api        string   // the base URL, ending in a slash
	apiURL     *url.URL // api, parsed
	httpClient *http.Client
	pace       pacer
	memory     serverMemory
	// processPages is the content of ProcessCache. It is not stored, because few polls need it.
	processPages map[string]Page
	mentioned    map[string]bool // the texts of noteOnce

	*identity                        // the account that makes the requests now
	identities  map[string]*identity // by name
	readers     map[string]string    // for each repository, the name of the identity that has last read it
	preferredAt map[string]int64     // for each repository, when PreferAccount has last looked

	// BeginRound resets these fields.
	roundErr  error // if set, all further requests of the round fail with it
	mayBeDown bool  // the last request got no response
	keptAfter error // the last error that GetOrKeep has passed over
}

// serverMemory is the part of a Client's state that is stored, and so outlives the process.
type serverMemory struct {
	Limit     rateLimit        `json:"limit,omitzero"`
	Budget    budget           `json:"budget,omitempty"`
	Pages     map[string]Page  `json:"pages,omitempty"`     // the content of SharedCache
	RefusedAt map[string]int64 `json:"no_checks,omitempty"` // see Refusals
}

// New returns the client for a server, and sends no request.
func New(transport http.RoundTripper, server forges.Server, process builds.Process, dialect Dialect) (*Client, error) {
	apiURL, err := url.Parse(server.API)
	if err != nil {
		return nil, &domain.Error{
			Code:   domain.Invalid,
			Text:   "the API of " + server.Name + " has no valid address",
			Err:    errors.Unwrap(err), // without the address
			Remedy: "correct watch.hosts in the configuration",
		}
	}
	// The HTTP client follows no redirects, so that send and openLog control where the token goes.
	plain := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	c := &Client{
		Process: process, Server: server, dialect: dialect, api: server.API + "/", apiURL: apiURL, httpClient: plain,
		processPages: map[string]Page{}, mentioned: map[string]bool{}, identities: map[string]*identity{}, readers: map[string]string{},
		preferredAt: map[string]int64{},
	}
	c.actAs(activeAccount)
	return c, nil
}

// Refusals maps each repository whose checks the token may not read to the time of the last attempt. The
// adapter edits it, and it is stored with the server's memory.
func (c *Client) Refusals() map[string]int64 { return c.memory.RefusedAt }

// BeginRound starts a round of polls. stored is an earlier result of Memory, possibly from another
// process, or nil. It replaces the client's own memory, except that the later rate limit deadline
// and the more depleted budget of the two are kept.
func (c *Client) BeginRound(stored []byte) {
	var kept serverMemory
	_ = json.Unmarshal(stored, &kept) // whatever is missing is fetched again
	if kept.Pages == nil || c.Witness != nil {
		kept.Pages = map[string]Page{}
	}
	if kept.RefusedAt == nil || c.Witness != nil {
		kept.RefusedAt = map[string]int64{}
	}
	if kept.Limit.Until < c.memory.Limit.Until {
		kept.Limit = c.memory.Limit
	}
	kept.Budget = max(kept.Budget, c.memory.Budget)
	maps.DeleteFunc(kept.Pages, func(_ string, p Page) bool { return !c.IsRecent(p.FetchedAt, PageLifetime) })
	maps.DeleteFunc(kept.RefusedAt, func(_ string, asked int64) bool { return !c.IsRecent(asked, PageLifetime) })
	c.memory = kept

	for _, account := range c.identities {
		account.user, account.loginErr = nil, nil
	}
	c.roundErr, c.keptAfter, c.mayBeDown = nil, nil, false
	if kept.Budget.isOverdrawn(c.dialect.Limits, c.Now()) && !kept.Limit.isActive(c.Now()) {
		c.roundErr = &domain.Error{
			Code:   domain.Busy,
			Text:   "tundish is polling " + c.Server.Name + " less often, to leave some of the rate limit to " + c.Server.Tool,
			Remedy: "try again later",
		}
	}
}

// Memory returns the state that the next round needs, as JSON. It contains no token.
func (c *Client) Memory() []byte { return []byte(domain.JSON(c.memory)) }

// IsRecent reports whether then, a time in Unix seconds, is less than age before or after now.
func (c *Client) IsRecent(then int64, age time.Duration) bool {
	return c.Now().Sub(time.Unix(then, 0)).Abs() < age
}

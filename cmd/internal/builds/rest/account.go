package rest

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/login"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

// Account is the [builds.AskAccount] for all forges.
func Account(ctx context.Context, server forges.Server, process builds.Process) (string, error) {
	client, err := New(NewTransport(), server, process, Dialect{Limits: Limits{PerMinute: 60, SharePercent: 100}})
	if err != nil {
		return "", err
	}
	client.BeginRound(nil)
	return client.User(ctx)
}

// activeAccount is the name of the identity whose token [login.Find] returns.
const activeAccount = ""

// identity is one of the user's accounts at the server. All of them share one budget of requests.
type identity struct {
	name  string // activeAccount, or one of [login.OtherAccounts]
	token token

	// BeginRound resets these fields.
	user     *string // the token's login; nil until it is fetched, and empty for an app
	loginErr error   // if set, all further requests of the account fail with it
}

func (c *Client) actAs(name string) {
	if c.identities[name] == nil {
		c.identities[name] = &identity{name: name}
	}
	c.identity = c.identities[name]
}

// User returns the token's login, or "" if it has none, as for an app. It asks once in each round. After an error, the
// server is taken to be down for the rest of the round.
func (c *Client) User(ctx context.Context) (string, error) {
	if c.name != activeAccount {
		c.witnessBody("user", []byte(domain.JSON(map[string]string{"login": c.name})), true, false) // a replay has only one account
		return c.name, nil
	}
	if c.user == nil {
		name, err := GetOrKeep(ctx, c.SharedCache(), "user", func(u struct{ Login, Username string }) (string, bool) {
			return cmp.Or(u.Login, u.Username), u.Login+u.Username != ""
		})
		if IgnoreUnavailable(err) != nil {
			if c.loginErr == nil {
				c.roundErr = err
			}
			return "", err
		}
		c.user = &name
	}
	return *c.user, nil
}

// WithAccountFor calls read as the account that has last read a repository. If access is refused, it calls read as
// each other account of the forge's tool, until one succeeds. Later requests use that account too. A token from a
// variable or a file is the user's choice of what tundish may see, so nothing else is tried then (WATCH-3.9).
func (c *Client) WithAccountFor(repo string, read func() error) error {
	if name := c.readers[repo]; name != activeAccount {
		c.actAs(name)
		if err := read(); domain.CodeOf(err) != domain.Denied {
			return err
		}
	}

	c.actAs(activeAccount)
	refusal := read()
	if refusal == nil {
		delete(c.readers, repo)
	}
	if isFromTool := c.token.Login != ""; !isFromTool || domain.CodeOf(refusal) != domain.Denied {
		return refusal
	}

	for _, name := range login.OtherAccounts(c.Server, c.Getenv) {
		if name == c.readers[repo] { // it was tried first
			continue
		}
		c.actAs(name)
		err := read()
		if err == nil {
			c.readers[repo] = name
			c.noteOnce("the active account of " + c.Server.Tool + " cannot read " + repo + ", so tundish uses " + name)
		}
		if domain.CodeOf(err) != domain.Denied && c.loginErr == nil {
			return err
		}
	}

	c.actAs(activeAccount)
	return refusal
}

// PreferAccount makes the first account for which mayPush reports true the one that reads a repository. Any account can read
// a public one, so a refusal does not show whose it is. It looks once an hour, and only among the logins of the forge's
// tool (WATCH-3.10).
func (c *Client) PreferAccount(repo string, mayPush func() bool) {
	if c.IsRecent(c.preferredAt[repo], time.Hour) {
		return
	}
	c.preferredAt[repo] = c.Now().Unix()

	others := login.OtherAccounts(c.Server, c.Getenv)
	if len(others) == 0 {
		return
	}

	c.actAs(activeAccount)
	if mayPush() {
		delete(c.readers, repo)
		return
	}
	if isFromTool := c.token.Login != ""; !isFromTool {
		return
	}

	for _, name := range others {
		c.actAs(name)
		if mayPush() {
			c.readers[repo] = name
			c.noteOnce("the active account of " + c.Server.Tool + " cannot push to " + repo + ", so tundish uses " + name)
			return
		}
	}

	if c.roundErr != nil { // nothing was found out
		delete(c.preferredAt, repo)
	}
}

// AsUser returns user if name is any account of the forge's tool, and otherwise name. user is the account that polls.
func (c *Client) AsUser(name, user string) string {
	if name == "" || user == "" || strings.EqualFold(name, user) {
		return name
	}
	active, others := login.Accounts(c.Server, c.Getenv)
	if slices.ContainsFunc(append(others, active), func(own string) bool { return strings.EqualFold(own, name) }) {
		return user
	}
	return name
}

package rest

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/login"
)

// tokenMaxAge is how long a token is used before it is looked up again, so that a new login or a
// logout is noticed.
const tokenMaxAge = 5 * time.Minute

// token is the access token in use, with when it was found.
type token struct {
	login.Token
	foundAt int64 // Unix seconds
}

func (c *Client) findToken(ctx context.Context) (token, error) {
	found, err := login.FindFor(ctx, c.Lookup, c.Server, c.name, c.Getenv)
	if err != nil {
		return token{}, builds.LoginError{Cause: builds.LoginMissing, Err: err}
	}
	return token{found, c.Now().Unix()}, nil
}

// renewToken looks up the token again after the server has refused it, and reports whether it found a
// different one.
func (c *Client) renewToken(ctx context.Context) bool {
	t, err := c.findToken(ctx)
	if err != nil || t.Value == c.token.Value {
		return false
	}
	c.token = t
	return true
}

// Fill replaces the placeholders in a command of the forge's tool, so that it uses the login that has given
// the token, if there is one.
func (c *Client) Fill(command string) string { return c.Server.FillFor(c.token.Login, command) }

// Redact removes the token from text that the server sent. A short token is left alone, because it
// would match ordinary words. It can only be a placeholder, as for a proxy that adds the real
// token.
func (c *Client) Redact(text string) string {
	if len(c.token.Value) < 12 {
		return text
	}
	return strings.ReplaceAll(text, c.token.Value, "***")
}

// factsFormat must change when the cached facts gain a field. A page that an earlier release has cached
// is then fetched again, although the server's response is the same.
const factsFormat = "3 "

// sign returns a signature of a cached response, which only a holder of the token can compute.
func (t token) sign(path string, facts []byte) string {
	mac := hmac.New(sha256.New, []byte(t.Value))
	mac.Write(append([]byte(factsFormat+path+"\n"), facts...))
	return hex.EncodeToString(mac.Sum(nil)[:12])
}

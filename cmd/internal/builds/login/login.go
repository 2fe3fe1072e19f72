// Package login finds the user's token for a server. It contacts no server and links no HTTP, so init and
// doctor use it too (WATCH-3).
package login

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

const (
	toolTimeout  = 15 * time.Second
	maxFileBytes = 64 << 10
)

// Token is an access token, with where it was found. Both File and Variable are empty if it came from the
// forge's tool.
type Token struct {
	Value          string
	File, Variable string
	Login          string // the name under which the tool has it; empty if it did not come from there
	// IsUnrenewed says that it is from a login by browser, which this version of the tool may hand out expired.
	IsUnrenewed bool
}

// Find returns the token for a server, from the first source that has one: its token_file, the variables
// that are meant for it, and the login of the forge's tool. An error has the code Denied if there is none,
// and IO if the tool fails, which a new login would not fix.
func Find(ctx context.Context, lookup searchpath.Lookup, server forges.Server, getenv func(string) string) (Token, error) {
	token, err := find(ctx, lookup, server, getenv)
	if err == nil && (!domain.Plain(token.Value) || strings.Contains(token.Value, " ")) {
		return Token{}, &domain.Error{
			Code: domain.Denied, Text: "the token from " + cmp.Or(token.File, token.Variable, server.Tool) + " contains spaces or special characters",
			Remedy: "give only the token, or run: " + server.FillFor(token.Login, server.LoginCommand),
		}
	}
	return token, err
}

func find(ctx context.Context, lookup searchpath.Lookup, server forges.Server, getenv func(string) string) (Token, error) {
	missing := &domain.Error{Code: domain.Denied, Text: "there is no token for " + server.Name}
	if server.TokenFile != "" {
		value, err := stdio.ReadSecret(server.TokenFile, maxFileBytes)
		if err == nil && value != "" {
			return Token{Value: value, File: server.TokenFile}, nil
		}
		missing.Err = err
	}

	variables := server.TokenVariables(getenv)
	for _, name := range variables {
		if value := strings.TrimSpace(getenv(name)); value != "" {
			return Token{Value: value, Variable: name}, nil
		}
	}

	token, err := askTool(ctx, lookup, server, getenv)
	refused, isRefused := errors.AsType[*searchpath.RefusedError](err)
	switch {
	case token.Value != "":
		return token, nil
	case err != nil && !isNotFound(err):
		return Token{}, err
	case isRefused && server.TokenFile == "":
		missing.Err = refused
	case errors.Is(err, exec.ErrNotFound) && server.TokenFile == "":
		missing.Err = errors.New(server.Tool + " is not installed")
	}

	source := "name a token_file for it in watch.hosts"
	if server.TokenFile != "" {
		source = "write one into " + server.TokenFile
	} else if len(variables) > 0 {
		source = "set " + variables[0]
	}
	missing.Remedy = source + ", or run: " + server.Fill(server.LoginCommand)
	if isRefused {
		missing.Remedy = source + ", or install " + server.Tool + " outside " + refused.Folder
	}
	return Token{}, missing
}

// Renewal returns the advice for a token that a server has refused.
func (t Token) Renewal(server forges.Server) string {
	login := "run: " + server.FillFor(t.Login, server.LoginCommand)
	switch {
	case t.File != "":
		return "write a valid one into " + t.File
	case t.Variable != "":
		return "put a valid one in " + t.Variable + ", or unset that and " + login
	case t.IsUnrenewed:
		return "this " + server.Tool + " is too old to renew a login by browser for tundish, so update it, or log in with an access token"
	}
	return server.BeforeNewLogin() + login
}

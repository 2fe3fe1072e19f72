// Package login finds the user's token for a server. It contacts no server and links no HTTP, so init and
// doctor use it too (WATCH-3).
package login

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/forges"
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
}

// Find returns the token for a server, from the first source that has one: its token_file, the variables
// that are meant for it, and the login of the forge's tool. An error has the code Denied if there is none,
// and IO if the tool does not answer.
func Find(ctx context.Context, server forges.Server, getenv func(string) string) (Token, error) {
	token, err := find(ctx, server, getenv)
	if err == nil && (!domain.Plain(token.Value) || strings.Contains(token.Value, " ")) {
		return Token{}, &domain.Error{
			Code: domain.Denied, Text: "the token from " + cmp.Or(token.File, token.Variable, server.Tool) + " contains spaces or special characters",
			Remedy: "give only the token, or run: " + server.FillFor(token.Login, server.LoginCommand),
		}
	}
	return token, err
}

func find(ctx context.Context, server forges.Server, getenv func(string) string) (Token, error) {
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

	ctx, cancel := context.WithTimeout(ctx, toolTimeout)
	defer cancel()
	token, err := askTool(ctx, server, getenv)
	switch {
	case token.Value != "":
		return token, nil
	case ctx.Err() != nil:
		missing.Code, missing.Err = domain.IO, errors.New(server.Tool+" does not answer, maybe because the keychain is locked")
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
	return Token{}, missing
}

// askTool returns the token with which the forge's tool is logged in at a server. Its Value is empty if
// there is none.
func askTool(ctx context.Context, server forges.Server, getenv func(string) string) (token Token, err error) {
	for _, token.Login = range server.LoginNames() {
		if token.Value, err = askToolFor(ctx, server, token.Login, getenv); token.Value != "" {
			break
		}
	}
	return token, err
}

func askToolFor(ctx context.Context, server forges.Server, loginName string, getenv func(string) string) (string, error) {
	var arguments []string
	for _, argument := range server.Token.Arguments {
		arguments = append(arguments, server.FillFor(loginName, argument))
	}
	cmd := Tool(ctx, server.Forge, getenv, arguments...)
	cmd.Stdin = strings.NewReader(server.Fill(server.Token.Input))
	out, err := cmd.Output()
	if found := regexp.MustCompile(server.Token.Pattern).FindSubmatch(out); found != nil && err == nil {
		return strings.TrimSpace(string(found[1])), nil
	}
	return "", err
}

// Tool returns a command of a forge's tool that sees only the user's own logins. It runs outside any
// repository, whose files could configure it, and without the variables that hold tokens, which it would
// hand out for any server.
func Tool(ctx context.Context, forge forges.Forge, getenv func(string) string, arguments ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, cmp.Or(getenv(forge.Token.PathVariable), forge.Tool), arguments...)
	cmd.Dir, cmd.WaitDelay = string(os.PathSeparator), time.Second
	cmd.Env = slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(forge.Token.Variables, name) || slices.Contains(forge.Token.CloudVariables, name)
	})
	return cmd
}

// Renewal returns the advice for a token that a server has refused.
func (t Token) Renewal(server forges.Server) string {
	login := "run: " + server.FillFor(t.Login, server.LoginCommand)
	switch {
	case t.File != "":
		return "write a valid one into " + t.File
	case t.Variable != "":
		return "put a valid one in " + t.Variable + ", or unset that and " + login
	}
	return server.BeforeNewLogin() + login
}

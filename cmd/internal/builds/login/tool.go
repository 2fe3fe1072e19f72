package login

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// The tools tell these two from their other failures only in words.
const (
	noLoginPattern        = `(?i)no oauth token|not authenticated|unable to determine token|not logged in|no (available )?login`
	refusedRenewalPattern = `invalid_grant|invalid_client|unauthorized_client|cannot fetch token: 40[01]`
)

// askTool returns the token with which the forge's tool is logged in at a server. If the tool has no such login, both
// results are zero. If it is not installed, the error is [exec.ErrNotFound]. If agents can
// replace its only copy, the error is a [*searchpath.RefusedError].
func askTool(ctx context.Context, lookup searchpath.Lookup, server forges.Server, getenv func(string) string) (_ Token, failure error) {
	ctx, cancel := context.WithTimeout(ctx, toolTimeout)
	defer cancel()

	for _, name := range server.LoginNames() {
		reply := query(ctx, lookup, server, server.Token.Query, name, getenv)
		mayBeOlder := reply.token == "" && !reply.isJSON && server.Token.OlderQuery.Arguments != nil
		if mayBeOlder {
			reply = query(ctx, lookup, server, server.Token.OlderQuery, name, getenv)
		}

		switch {
		case reply.token != "":
			return Token{Value: reply.token, Login: name, IsUnrenewed: mayBeOlder && reply.isByBrowser}, nil
		case ctx.Err() != nil:
			return Token{}, &domain.Error{
				Code: domain.IO, Text: server.Tool + " does not answer when asked for the token of " + server.Name,
				Remedy: "unlock the keychain, and check the network",
			}
		}
		failure = cmp.Or(failure, reply.failure(server, name))
	}
	return Token{}, failure
}

// toolReply is what a tool has answered when asked for a token.
type toolReply struct {
	token, complaint    string
	isJSON, isByBrowser bool
	notFound            error // why the tool was not started, as in askTool
}

func query(ctx context.Context, lookup searchpath.Lookup, server forges.Server, call forges.TokenQuery, loginName string, getenv func(string) string) toolReply {
	var arguments []string
	for _, argument := range call.Arguments {
		arguments = append(arguments, server.FillFor(loginName, argument))
	}
	cmd := Tool(ctx, lookup, server.Forge, getenv, arguments...)
	cmd.Stdin = strings.NewReader(server.FillFor(loginName, call.Input))
	out, err := child.Output(cmd, time.Second)
	if found := regexp.MustCompile(call.Pattern).FindSubmatch(out); found != nil && err == nil {
		return toolReply{token: strings.TrimSpace(string(found[1])), isByBrowser: bytes.Contains(out, []byte("username=oauth2"))}
	}

	var printed struct{ Message string }
	if json.Unmarshal(out, &printed) == nil {
		return toolReply{complaint: printed.Message, isJSON: true}
	}
	if exit, hasRun := errors.AsType[*exec.ExitError](err); hasRun {
		return toolReply{complaint: strings.TrimSpace(string(exit.Stderr))}
	}
	if isNotFound(err) {
		return toolReply{notFound: err}
	}
	return toolReply{}
}

// isNotFound reports whether an error says that there is no copy of a tool that may be run.
func isNotFound(err error) bool {
	_, isRefused := errors.AsType[*searchpath.RefusedError](err)
	return isRefused || errors.Is(err, exec.ErrNotFound)
}

// failure returns the error for a reply without a token, or nil if the tool just has no login (WATCH-18.6).
func (r toolReply) failure(server forges.Server, loginName string) error {
	e := &domain.Error{Code: domain.IO, Text: server.Tool + " cannot give the token for " + server.Name, Remedy: "check the network, and that " + server.Tool + " works"}
	switch {
	case r.notFound != nil:
		return r.notFound
	case r.complaint == "", regexp.MustCompile(noLoginPattern).MatchString(r.complaint):
		return nil
	case regexp.MustCompile(refusedRenewalPattern).MatchString(r.complaint):
		e.Code, e.Text, e.Remedy = domain.Denied, server.Name+" refuses to renew the login", Token{Login: loginName}.Renewal(server)
	}
	return forges.WithWords(e, server.Tool, r.complaint)
}

// Tool returns a command of a forge's tool that sees only the user's own logins. It runs outside any
// repository, whose files could configure it, and without the variables that hold tokens, which it would
// hand out for any server.
func Tool(ctx context.Context, lookup searchpath.Lookup, forge forges.Forge, getenv func(string) string, arguments ...string) *exec.Cmd {
	cmd := lookup.Command(ctx, cmp.Or(getenv(forge.Token.PathVariable), forge.Tool), arguments...)
	cmd.Dir = string(os.PathSeparator)
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(forge.Token.Variables, name) || slices.Contains(forge.Token.CloudVariables, name)
	})
	return cmd
}

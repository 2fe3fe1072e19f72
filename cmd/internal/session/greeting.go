package session

import (
	"cmp"
	"context"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/inbox"
)

// This file has the texts with which a hook introduces tundish to an agent and to its user.

// greeting returns the text that introduces tundish to the agent, or "" if none is due. It is due
// at the start of a conversation, or with the next prompt if the agent has missed it (SES-5).
func (c *hookCall) greeting() string {
	s := c.session
	if !s.NeedsGreeting(c.event(), c.Host.Sessions.StartEvent != "") || c.expectsOnlyMail() {
		return ""
	}
	isWatched := slices.Contains(s.Recipes, inbox.WatchQueue) && s.UnwatchedServer(c.Servers) == ""
	return c.Host.Greet(host.Greeting{Name: s.Name, Person: c.registry.Person(), Program: c.Pull.Program, Watched: isWatched})
}

// unwatchedHint returns the line that tells the agent how its server would be watched, if that is due.
func (c *hookCall) unwatchedHint() (server, hint string) {
	server = c.session.ServerToMention(c.event(), c.Servers)
	if !forges.IsValidServerName(server) || c.Input.Subagent || c.expectsOnlyMail() {
		return "", ""
	}
	return server, "tundish does not watch " + server + ", so its builds and reviews do not reach you. Your user can change that: " +
		forges.HowToWatch(c.Pull.Program, server) + ".\n"
}

// expectsOnlyMail reports whether a program of the user's runs the hook, and not the host.
func (c *hookCall) expectsOnlyMail() bool {
	mayBeUsersProgram := !c.Auto && c.Host.ModeOf(c.Getenv) != host.Attended
	return mayBeUsersProgram && !process.OfHost(c.Host, c.session.Process).Is(c.Host)
}

// welcome returns a line that shows a plugin's user how to send mail to a new session. It returns "" at any other
// event than the start, and if the session's name or role has had mail before (SETUP-10).
func (c *hookCall) welcome(ctx context.Context) (string, error) {
	if !c.isSessionStart() || !c.Plugin {
		return "", nil
	}
	s := c.session
	if had, err := c.inbox.HadMail(ctx, s.Name, cmp.Or(s.Role, s.Name)); had || err != nil {
		return "", err
	}
	return "This session gets the mail of " + s.Name + ". To see it work, run in another terminal: " + c.Pull.Program + " send " + s.Name + " hello", nil
}

// Package netprogram is the interface between the two executables. tundish stays small so that
// hooks start fast, and replaces itself with tundish-net for commands that need the network
// (become.go). [Parts] declares what only tundish-net links, so that the commands can call those
// parts without importing them.
package netprogram

import (
	"context"
	"io"
	"os"
	"time"

	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Parts holds the entry points that only tundish-net links.
type Parts struct {
	// Receivers returns the constructors for the deliverers that the outbox's routes name.
	Receivers func(routes.Local) routes.Receivers
	// Serve runs the MCP server until the input or ctx ends.
	Serve func(ctx context.Context, deps ServerDeps) error
	// ServeMethods is like Serve, but offers plain JSON-RPC methods for programs instead of MCP
	// tools. deps determines the subscriber of a call that names none.
	ServeMethods func(ctx context.Context, deps ServerDeps) error
	// Listen receives webhooks until ctx ends.
	Listen func(ctx context.Context, deps ListenDeps) error
	// Watch runs the poller, which publishes changes to branches, until ctx ends.
	Watch func(ctx context.Context, watch builds.Watch) error
	// AskAccount tries a login for doctor.
	AskAccount builds.AskAccount
	// Web serves the web page until ctx ends. It calls deps.Ready with the page's URL, which
	// includes a one-time login code. If another process of this user already serves the page on
	// that port, deps.Ready gets the URL of that page instead.
	Web func(ctx context.Context, deps WebDeps) error
	// Metrics serves the outbox's metrics while work runs. It uses only Listen, Private, Outbox,
	// Now and Ready of deps. Ready receives the URL of the metrics.
	Metrics func(ctx context.Context, deps WebDeps, work func() error) error
}

// ServerDeps holds the dependencies of the MCP and JSON-RPC servers.
type ServerDeps struct {
	Version string
	Service *service.Service
	// A call that names no subscriber acts for Subscriber, or else for the session that Caller
	// finds. If Subscriber or Host is set, a tool call may not name anybody else (MCP-2, SES-5).
	Subscriber, Host string
	Role             string // the name to use if the calling session is unknown; may be empty
	Person           string // the name to use if the caller is not an agent; may be empty
	// Caller finds the session that made a call. id is the host's id for the conversation, or "" if
	// the call has none.
	Caller   func(id string) session.Caller
	MaxBytes int // the output limit of a pull that does not give one
	// Program returns the value of app.Pull.Program for the tool pull, given its output limit. It may be nil.
	Program func(maxBytes int) string
	Input   *os.File
	Output  Output
	// Note prints one line for a person. It must be safe for concurrent use.
	Note func(format string, args ...any)
}

// Output is where the server writes its responses. A write fails if it is unfinished at the
// deadline. The zero time means no deadline.
type Output interface {
	io.Writer
	SetWriteDeadline(t time.Time) error
}

// WebDeps holds the dependencies of the web page.
type WebDeps struct {
	Version  string
	Listen   string // the local address to listen on
	Person   string // the subscriber whose mail is shown first, and who sends the replies
	ReadOnly bool
	Database string // the database's name as the page shows it
	Home     string // the folder that is shown as ~
	Private  string // the folder for the keys of logins and metrics; created if it is missing
	*service.Service
	Outbox    *outbox.Service
	Now       func() time.Time
	Command   func(words ...string) string // formats a tundish command for a shell
	StartLook func(context.Context) bool   // starts a poll of the closed sessions' branches, if that is due; may be nil
	Ready     func(address string)
	Note      func(format string, args ...any)
}

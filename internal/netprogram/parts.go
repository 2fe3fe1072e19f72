// Package netprogram is what tundish and tundish-net agree on: how tundish becomes
// tundish-net, and what the command line hands to the parts that only tundish-net
// links. It links none of them.
package netprogram

import (
	"context"
	"io"
	"os"
	"time"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/internal/routes"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session"
)

// Parts are what only tundish-net links.
type Parts struct {
	// Receivers makes what the routes of the outbox name.
	Receivers func(routes.Publish) routes.Receivers
	// Serve is the MCP server. It answers calls until the input ends or ctx does.
	Serve func(ctx context.Context, deps ServerDeps) error
	// ServeMethods is like Serve, with plain methods for programs in place of tools. A call
	// that names no subscriber is for the one of deps.
	ServeMethods func(ctx context.Context, deps ServerDeps) error
	// Listen receives webhooks until ctx ends.
	Listen func(ctx context.Context, deps ListenDeps) error
	// Watch publishes the changes of branches until ctx ends.
	Watch func(ctx context.Context, deps PollerDeps) error
	// Web serves the web page until ctx ends. Ready gets its address with a code that works
	// once. If a page of this user has the port already, that is its address.
	Web func(ctx context.Context, deps WebDeps) error
	// Metrics serves the figures of the outbox while work runs. Of deps it needs Listen, Private,
	// Outbox, Now and Ready, which gets their address.
	Metrics func(ctx context.Context, deps WebDeps, work func() error) error
}

// ServerDeps is what the MCP server works with.
type ServerDeps struct {
	Version string
	Service *service.Service
	// A call that names nobody is for Subscriber, or else for its Caller. With Subscriber or
	// Host, a call of a tool cannot name anybody else (MCP-2, SES-5).
	Subscriber, Host string
	Role             string // the name to use if the calling session is unknown; may be empty
	Person           string // the name to use if the caller is not an agent; may be empty
	// Caller finds the session behind a call. id is the host's, if the call has one.
	Caller   func(id string) session.Caller
	MaxBytes int // budget of a pull that names none
	Input    *os.File
	Output   Output
	// Note tells a person one line. It may be called at any time.
	Note func(format string, args ...any)
}

// Output is where the MCP server answers. A write that has not ended when the
// deadline comes fails; the zero time sets none.
type Output interface {
	io.Writer
	SetWriteDeadline(t time.Time) error
}

// WebDeps is what the web page works with.
type WebDeps struct {
	Version  string
	Listen   string // address of this machine
	Person   string // whose mail it shows first, and who answers
	ReadOnly bool
	Database string // names the database for people
	Home     string // the folder that is shown as ~
	Private  string // folder of the keys of sessions and of metrics; made if it is missing
	*service.Service
	Outbox  *outbox.Service
	Now     func() time.Time
	Command func(words ...string) string // spells a command for a shell
	Ready   func(address string)
	Note    func(format string, args ...any)
}

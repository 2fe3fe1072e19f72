package netprogram

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/domain/history"
	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/internal/session/pushes"
)

// PollerSettings is the configuration of the watcher.
type PollerSettings struct {
	Every time.Duration     // from the start of one round to the start of the next
	Trust []string          // logins that are quoted like members
	Hosts map[string]string // hosts besides github.com, with their API's address or "" for the usual one
}

// PollerDeps is what the watcher of branches works with.
type PollerDeps struct {
	Version string
	Inbox   *app.Inbox
	// These are called at the start of each round. Branches may name one twice.
	Settings func() PollerSettings
	Branches func(context.Context) []session.Upstream
	Once     bool   // end after one round, with an error if a branch could not be seen
	User     string // keeps apart the limits and outages of those who share an inbox
	Getenv   func(string) string
	Now      func() time.Time
	// Sessions returns this user's open sessions, whose requests are answered.
	Sessions func() []*session.Record
	// FindPushes gives open sessions their new pushes, before each call of Branches. It may be nil.
	FindPushes func(context.Context, pushes.AskServer)
	// RoundEnded gets the result of Branches at the end of its round.
	RoundEnded func(context.Context, []session.Upstream)
	// Published is called for each item after it is stored.
	Published func(id int64, text string)
	// Record adds an event about a branch to the history. It may be nil.
	Record func(session.Upstream, history.Event)
	// Note tells a person one line.
	Note func(format string, args ...any)
}

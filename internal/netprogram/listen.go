package netprogram

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/service"
)

// ListenDeps is what the receiver of webhooks works with.
type ListenDeps struct {
	Address  string    // of this machine, with a port; port 0 is any free one
	Hosts    []string  // names, in lower case, for which requests may come besides those of this machine
	Webhooks []Webhook // at most one of each sender
	// Publish stores an item durably. Several goroutines call it.
	Publish func(context.Context, app.Message) (service.Published, error)
	Now     func() time.Time
	// Ready is called with the address once it can be reached.
	Ready func(address string)
	// Note tells a person one line. It may be called at any time.
	Note func(format string, args ...any)
}

// Webhook is a sender whose events are published.
type Webhook struct {
	Sender string // github, gitlab, slack or json, which is the path too
	Queue  string
	Secret string // never empty
}

package netprogram

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// ListenDeps holds the dependencies of the webhook receiver.
type ListenDeps struct {
	Address  string    // a local address with a port; port 0 picks a free one
	Hosts    []string  // lower-case names that are allowed in the Host header, besides loopback ones
	Webhooks []Webhook // at most one for each sender
	// Publish stores an item durably. It must be safe for concurrent use.
	Publish func(context.Context, app.Message) (service.Published, error)
	Now     func() time.Time
	// Ready is called with the actual address once the receiver is listening.
	Ready func(address string)
	// Note prints one line for a person. It must be safe for concurrent use.
	Note func(format string, args ...any)
}

// Webhook configures one sender of events.
type Webhook struct {
	Sender string // github, gitlab, slack or json; also the URL's path
	Queue  string
	Secret string // never empty
}

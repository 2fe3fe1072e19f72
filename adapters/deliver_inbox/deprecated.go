package deliverinbox

import "context"

// Publisher stores messages in the inbox, as [New] describes.
//
// Deprecated: Pass its Publish method to [New].
type Publisher interface {
	Publish(ctx context.Context, m Message) error
}

// PublisherFunc is a function that is a [Publisher].
//
// Deprecated: Pass the function itself to [New].
type PublisherFunc func(ctx context.Context, m Message) error

// Publish calls f.
func (f PublisherFunc) Publish(ctx context.Context, m Message) error { return f(ctx, m) }

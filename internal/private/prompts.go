package private

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// PromptReader is what the outbox readers of our stores offer. All but IDsEndingIn take as long for a
// large outbox as for a small one.
type PromptReader interface {
	// Prompt returns the prompt with an id, whether it is still in the outbox or has been delivered. The
	// record's At is zero unless it has been delivered. ok is false if the store knows no such prompt.
	Prompt(id string) (record storage.DeliveredRecord, ok bool, err error)
	// IDsEndingIn returns up to limit ids that end in suffix, in their order. It searches the ids of all
	// prompts, whether they are still in the outbox or have been delivered.
	IDsEndingIn(suffix string, limit int) ([]string, error)
	// LastDeliveries returns the time of each workspace's last delivery, among the newest limit deliveries
	// whose hooks are done.
	LastDeliveries(limit int) (map[string]time.Time, error)
	// Figure returns one value that Count has stored, or 0.
	Figure(name string) (int64, error)
}

// RetryFailed is what the outbox's Service offers to our commands. It retries a workspace's prompts in error
// that have certainly not arrived, and counts as unknown those that it leaves because they may have
// (OUT-8.4). After an error, some prompts may have been retried, and it is safe to call it again.
type RetryFailed func(ctx context.Context, workspace string) (retried, unknown int, err error)

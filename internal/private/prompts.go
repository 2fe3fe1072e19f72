package private

import "github.com/tundish-go/tundish/ports/storage"

// PromptReader is what the outbox readers of our stores offer. Its methods take as long for a large
// outbox as for a small one.
type PromptReader interface {
	// Prompt returns the prompt with an id, whether it is still in the outbox or has been delivered. The
	// record's At is zero unless it has been delivered. ok is false if the store knows no such prompt.
	Prompt(id string) (record storage.DeliveredRecord, ok bool, err error)
	// Figure returns one value that Count has stored, or 0.
	Figure(name string) (int64, error)
}

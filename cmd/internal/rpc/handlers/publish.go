package handlers

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// PublishInput holds the arguments of publish.
type PublishInput struct {
	Queue   string       `json:"queue" jsonschema:"the queue; a new one is created"`
	Payload rpc.Document `json:"payload" jsonschema:"the item: any JSON value, not a text that contains JSON; at most 16 MiB"`
	Key     string       `json:"key,omitempty" jsonschema:"a key that subscribers can filter on, such as slack:C123"`
	Dedupe  string       `json:"dedupe,omitempty" jsonschema:"your own id for the item: nothing is stored if the queue got an item with it within 24 hours"`
	Delay   string       `json:"delay,omitempty" jsonschema:"publish the item after this duration, such as 90s or 2h"`
	At      string       `json:"at,omitempty" jsonschema:"instead of delay: publish the item at this time: 17:00 for the next such local time, a local date and time such as 2026-01-31 09:30, RFC 3339, or @ and Unix seconds"`
	Expires string       `json:"expires,omitempty" jsonschema:"do not deliver the item after this duration, such as 1d, or after this time; a duration counts from now, even with delay"`
}

// PublishOutput is the result of publish.
type PublishOutput struct {
	ID        int64    `json:"id,omitempty" jsonschema:"the item's id; a scheduled item has none yet"`
	Scheduled int64    `json:"scheduled,omitempty" jsonschema:"the number of a scheduled item; unschedule cancels it"`
	Duplicate bool     `json:"duplicate" jsonschema:"it was published before, under this id or number"`
	Notes     []string `json:"notes,omitempty" jsonschema:"what you should know, such as that the time has passed"`
}

// Publish stores one message.
func (s *Set) Publish(ctx context.Context, c *rpc.Call, input PublishInput) (out PublishOutput, err error) {
	message, err := s.MessageOf(ctx, input)
	if err != nil {
		return out, err
	}
	err = s.WithService(ctx, c, func(svc *service.Service) error {
		published, err := svc.Publish(ctx, message)
		if err != nil {
			return err
		}

		out = PublishOutput{
			ID:        published.ID,
			Scheduled: published.Scheduled,
			Duplicate: published.Duplicate,
			Notes:     published.Notes,
		}
		return nil
	})
	return out, err
}

// MessageOf converts an input into the message to publish.
func (s *Set) MessageOf(ctx context.Context, p PublishInput) (message app.Message, err error) {
	message = app.Message{Queue: p.Queue, Payload: p.Payload, Dedupe: p.Dedupe}
	if p.Key != "" {
		message.Key = &p.Key
	}
	message.Release, message.Expires, err = s.parseTimes(ctx, p.Delay, p.At, p.Expires)
	return message, err
}

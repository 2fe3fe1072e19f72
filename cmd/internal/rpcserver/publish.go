package rpcserver

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/rpc/handlers"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// maxBatch is the most items in one call. It limits how long the call holds the write lock.
const maxBatch = 10_000

type publishManyInput struct {
	Queue string       `json:"queue" jsonschema:"the queue; a new one is created"`
	Items rpc.Document `json:"items" jsonschema:"an array of objects, each with the other parameters of publish"`
}

// publishMany publishes several items in one transaction (RPC-7).
func (s *server) publishMany(ctx context.Context, c *rpc.Call, input publishManyInput) ([]handlers.PublishOutput, error) {
	var items []json.RawMessage
	if json.Unmarshal(input.Items, &items) != nil {
		return nil, domain.Invalidf(`give an array such as [{"payload":1}]`, "items %s is not an array", domain.Shorten(string(input.Items)))
	}
	if len(items) > maxBatch {
		return nil, domain.Invalidf("publish them in several calls", "a call takes at most %d items", maxBatch)
	}

	schema := rpc.SchemaOf[handlers.PublishInput]()
	schema.Required = []string{"payload"}
	messages := make([]app.Message, len(items))
	drafts := make([]app.Draft, len(items))
	for i, item := range items {
		var err error
		if messages[i], err = s.decodeMessage(ctx, input.Queue, item, schema); err == nil {
			drafts[i], err = s.deps.Service.Inbox.Prepare(ctx, messages[i])
		}
		if err != nil {
			return nil, rpc.ArgumentError(fmt.Sprintf("items[%d]", i), err)
		}
	}

	rows := make([]handlers.PublishOutput, len(items))
	err := s.WithService(ctx, c, func(svc *service.Service) error {
		done, err := svc.PublishBatch(ctx, input.Queue, drafts)
		if err != nil {
			return err
		}

		for i, one := range done {
			rows[i] = handlers.PublishOutput{ID: one.ID, Scheduled: one.Scheduled, Duplicate: one.Duplicate, Notes: svc.PublishNotes(ctx, messages[i], one)}
		}
		return nil
	})
	return rows, err
}

func (s *server) decodeMessage(ctx context.Context, queue string, item json.RawMessage, schema *jsonschema.Schema) (app.Message, error) {
	if rpc.KindOf(item) != "object" {
		return app.Message{}, domain.Invalidf(`give one such as {"payload":1}`, "%s is not an object", domain.Shorten(string(item)))
	}
	input := handlers.PublishInput{Queue: queue}
	if err := rpc.DecodeArguments(item, schema, &input); err != nil {
		return app.Message{}, err
	}
	return s.MessageOf(ctx, input)
}

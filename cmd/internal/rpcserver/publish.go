package rpcserver

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/lib/jsonsplit"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/rpc/handlers"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// maxBatch is the most items in one call. It limits how long the call holds the write lock.
const maxBatch = 10_000

type publishManyInput struct {
	Queue  string       `json:"queue" jsonschema:"the queue; a new one is created"`
	Items  rpc.Document `json:"items" jsonschema:"an array of objects, each with the other parameters of publish"`
	Dedupe string       `json:"dedupe,omitempty" jsonschema:"your own id for this batch: nothing is stored if it is repeated within 24 hours"`
}

// publishMany publishes several items in one transaction (RPC-7).
func (s *server) publishMany(ctx context.Context, c *rpc.Call, input publishManyInput) ([]handlers.PublishOutput, error) {
	items, err := jsonsplit.Elements(input.Items)
	if err != nil && string(input.Items) != "null" {
		return nil, domain.Invalidf(`give an array such as [{"payload":1}]`, "items %s is not an array", domain.Shorten(string(input.Items)))
	}
	if len(items) > maxBatch {
		return nil, domain.Invalidf("publish them in several calls", "a call takes at most %d items", maxBatch)
	}

	arguments := s.publishArguments().Requiring("payload")
	messages := make([]app.Message, len(items))
	drafts := make([]app.Draft, len(items))
	for i, item := range items {
		var err error
		if messages[i], err = s.decodeMessage(ctx, input.Queue, item, arguments); err == nil {
			drafts[i], err = s.deps.Service.Inbox.Prepare(ctx, messages[i])
		}
		if err != nil {
			return nil, rpc.ArgumentError(fmt.Sprintf("items[%d]", i), err)
		}
	}

	rows := make([]handlers.PublishOutput, len(items))
	err = s.WithService(ctx, c, func(svc *service.Service) (err error) {
		var done []app.Published
		if input.Dedupe == "" {
			done, err = svc.PublishBatch(ctx, input.Queue, drafts)
		} else {
			done, err = svc.PublishBatchOnce(ctx, input.Queue, input.Dedupe, drafts)
		}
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

func (s *server) decodeMessage(ctx context.Context, queue string, item json.RawMessage, arguments rpc.Arguments[handlers.PublishInput]) (app.Message, error) {
	if rpc.KindOf(item) != "object" {
		return app.Message{}, domain.Invalidf(`give one such as {"payload":1}`, "%s is not an object", domain.Shorten(string(item)))
	}
	input := handlers.PublishInput{Queue: queue}
	if err := arguments.Decode(item, &input); err != nil {
		return app.Message{}, err
	}
	return s.MessageOf(ctx, input)
}

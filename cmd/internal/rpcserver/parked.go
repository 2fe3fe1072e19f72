package rpcserver

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

type deadLettersInput struct {
	Subscription string `json:"subscription" jsonschema:"the subscription in which they are parked"`
	Limit        int64  `json:"limit,omitempty" jsonschema:"at most this many of the newest; 100 if left out, and all if negative"`
}

type deadLetterRow struct {
	Item    int64        `json:"item"`
	Queue   string       `json:"queue"`
	Key     *string      `json:"key"`
	Payload rpc.Document `json:"payload"`
	Error   string       `json:"error,omitempty"`
}

func (s *server) deadLetters(ctx context.Context, c *rpc.Call, input deadLettersInput) (json.RawMessage, error) {
	rows := []deadLetterRow{}
	var payloads []rpc.Document
	err := s.WithService(ctx, c, func(svc *service.Service) error {
		letters, err := service.DeadLetters(ctx, svc.Inbox, input.Subscription, cmp.Or(input.Limit, maxRows))
		if err != nil {
			return err
		}

		for _, letter := range letters {
			rows = append(rows, deadLetterRow{Item: letter.ID, Queue: letter.Queue, Key: letter.Key, Error: letter.Error})
			payloads = append(payloads, letter.Payload)
		}
		return nil
	})
	return rpc.EncodeWithPayloads(rows, payloads...), err
}

type unparkInput struct {
	Subscription string  `json:"subscription" jsonschema:"the subscription in which they are parked"`
	IDs          []int64 `json:"ids,omitempty" jsonschema:"the items' ids"`
	All          bool    `json:"all,omitempty" jsonschema:"every parked item, instead of ids"`
}

type unparkRow struct {
	Item         int64    `json:"item"`
	Subscription string   `json:"subscription"`
	Unparked     bool     `json:"unparked"`
	Notes        []string `json:"notes,omitempty"`
}

func (s *server) unpark(ctx context.Context, c *rpc.Call, input unparkInput) ([]unparkRow, error) {
	if input.All && len(input.IDs) > 0 {
		return nil, domain.Invalidf("give one of them", "ids and all exclude each other")
	}
	var done []service.Unparked
	err := s.WithService(ctx, c, func(svc *service.Service) (err error) {
		done, err = service.Unpark(ctx, svc.Inbox, app.Unpark{Subscription: input.Subscription, Items: input.IDs}, input.All)
		return err
	})
	rows := []unparkRow{}
	for _, one := range done {
		rows = append(rows, unparkRow{Item: one.Item, Subscription: input.Subscription, Unparked: true, Notes: one.Notes})
	}
	return rows, err
}

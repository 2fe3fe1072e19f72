package rpcserver

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/rpc/handlers"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// methodTable returns the methods by name (RPC-1).
func (s *server) methodTable() map[string]method {
	return map[string]method{
		"version": typedMethod(s.version),
		"publish": typedMethod(s.Publish),
		"send":    typedMethod(s.Send),
		"reply":   typedMethod(s.Reply),
		"agents":  typedMethod(s.Agents),
		"pull":    typedMethod(s.pullRows),
		"ack":     typedMethod(s.ackRows),
		"nack":    typedMethod(s.nackRows),
		"extend":  typedMethod(s.extendRows),

		"subscribe":    typedMethod(s.Subscribe),
		"publish_many": typedMethod(s.publishMany),
		"consume":      typedMethod(s.consume),
		"finish":       typedMethod(s.finish),
		"dead_letters": typedMethod(s.deadLetters),
		"job":          typedMethod(s.job),
		"cancel":       typedMethod(s.cancelJobs),
		"unpark":       typedMethod(s.unpark),
		"set_paused":   typedMethod(s.setPaused),

		"list_scheduled": typedMethod(s.listScheduled),
		"unschedule":     typedMethod(s.Unschedule),
		"lookup":         typedMethod(s.lookup),
	}
}

type versionRow struct {
	Version string `json:"version"`
}

func (s *server) version(context.Context, *rpc.Call, struct{}) (versionRow, error) {
	return versionRow{s.deps.Version}, nil
}

// The row types in this file match what the corresponding commands print with --json. The notes that a command
// prints on standard error are in the row of their item.

type ackRow struct {
	Item         int64    `json:"item"`
	Subscription string   `json:"subscription"`
	Acked        bool     `json:"acked"`
	Owner        string   `json:"owner"`
	Notes        []string `json:"notes,omitempty"`
}

func (s *server) ackRows(ctx context.Context, c *rpc.Call, input handlers.AckInput) ([]ackRow, error) {
	done, err := s.AckItems(ctx, c, input)
	rows := []ackRow{}
	for _, one := range done {
		rows = append(rows, ackRow{Item: one.Item, Subscription: one.Subscription, Acked: true, Owner: one.Owner, Notes: one.Notes})
	}
	return rows, err
}

type nackRowsInput struct {
	handlers.NackInput
	Attempt int64 `json:"attempt,omitempty" jsonschema:"the attempt that the pull gave; a lease of another one is left alone"`
}

type nackRow struct {
	app.NackRow
	Notes []string `json:"notes,omitempty"`
}

func (s *server) nackRows(ctx context.Context, c *rpc.Call, input nackRowsInput) ([]nackRow, error) {
	done, err := s.NackAttempt(ctx, c, input.NackInput, input.Attempt)
	rows := []nackRow{}
	for _, one := range done {
		rows = append(rows, nackRow{NackRow: one.Row(), Notes: one.Notes})
	}
	return rows, err
}

type extendInput struct {
	IDs          []int64 `json:"ids" jsonschema:"the items' ids"`
	Lease        string  `json:"lease" jsonschema:"how long to hold them from now on, such as 30m"`
	Subscription string  `json:"subscription,omitempty" jsonschema:"whose items they are"`
	As           string  `json:"as,omitempty" jsonschema:"the subscriber who holds them"`
	Attempt      int64   `json:"attempt,omitempty" jsonschema:"the attempt that the pull gave; a lease of another one is left alone"`
}

func (s *server) extendRows(ctx context.Context, c *rpc.Call, input extendInput) (rows []app.ExtendRow, err error) {
	who, err := s.CheckClaim(c, input.As, input.IDs)
	if err != nil {
		return nil, err
	}
	request := app.Extend{Items: input.IDs, Subscriber: who.Name, Subscription: input.Subscription, Attempt: input.Attempt}
	if request.Lease, err = inbox.ParseDuration(input.Lease); err != nil {
		return nil, rpc.ArgumentError("lease", err)
	}
	err = s.WithService(ctx, c, func(svc *service.Service) error {
		done, err := session.WithRoleFallback(who, &request.Subscriber, func() ([]app.Extended, error) { return svc.Inbox.Extend(ctx, request) })
		if err != nil {
			return err
		}

		for _, one := range done {
			rows = append(rows, one.Row())
		}
		return nil
	})
	return rows, err
}

func (s *server) listScheduled(ctx context.Context, c *rpc.Call, input handlers.ListScheduledInput) (json.RawMessage, error) {
	rows, err := s.ScheduledRows(ctx, c, input)
	if err != nil {
		return nil, err
	}

	payloads := make([]rpc.Document, len(rows))
	for i := range rows {
		payloads[i], rows[i].Payload = rows[i].Payload, nil
	}
	return rpc.EncodeWithPayloads(rows, payloads...), nil
}

type pullRowsInput struct {
	Subscription string `json:"subscription" jsonschema:"the subscription to pull"`
	As           string `json:"as,omitempty" jsonschema:"the subscriber whose mail it is"`
	Limit        int64  `json:"limit,omitempty" jsonschema:"at most this many items, 1 to 100; 1 if left out"`
	Wait         int64  `json:"wait,omitempty" jsonschema:"wait this many seconds for an item, at most 600"`
	MaxBytes     int64  `json:"max_bytes,omitempty" jsonschema:"the most bytes of text, 400 or more; it does not cut payloads"`
}

// These are the limits of the JSON-RPC method "pull".
const (
	maxRows          = 100
	defaultRowsBytes = 64 << 10 // of text, unless the call gives max_bytes
)

// prepareRowsPull validates the parameters of the JSON-RPC method "pull", and converts them into an
// [app.Pull].
func (s *server) prepareRowsPull(c *rpc.Call, input pullRowsInput) (request app.Pull, err error) {
	request = app.Pull{Subscription: input.Subscription, MaxBytes: defaultRowsBytes, Limit: max(1, input.Limit), ItemsOnly: true}
	switch {
	case input.Subscription == "":
		return request, domain.Invalidf("name one", "subscription is empty")
	case input.Limit < 0 || input.Limit > maxRows:
		return request, domain.Invalidf("give 1 to 100, or leave it out", "limit %d is out of range", input.Limit)
	case input.Wait < 0 || input.Wait > rpc.MaxWaitSeconds:
		return request, domain.Invalidf("give 1 to 600, or leave it out", "wait %d is out of range", input.Wait)
	case input.MaxBytes != 0 && input.MaxBytes < inbox.MinMaxBytes:
		return request, domain.Invalidf("give 400 or more, or leave it out", "max_bytes %d is too small", input.MaxBytes)
	case input.MaxBytes != 0:
		request.MaxBytes = int(min(input.MaxBytes, 1<<30))
	}
	who, err := s.IdentifyReader(c, input.As)
	if err != nil {
		return request, err
	}
	request.Subscriber, request.Also, request.Wants = who.Name, who.Also, who.Wants
	return request, nil
}

// pullRows implements the JSON-RPC method "pull". As with the MCP tool of that name, the items
// count as delivered once the response has been written (RPC-2).
func (s *server) pullRows(ctx context.Context, c *rpc.Call, input pullRowsInput) (json.RawMessage, error) {
	request, err := s.prepareRowsPull(c, input)
	if err != nil {
		return nil, err
	}

	var items []inbox.Item
	request.Whole = func(item inbox.Item) { items = append(items, item) }
	_, err = c.RunDelivery(ctx, func(d *rpc.Delivery) error {
		request.Form = func(plan inbox.Plan) ([]byte, error) {
			placeholder := []byte("in the frame")
			return placeholder, d.SetResult(encodeRows(plan, items))
		}

		pull := func(svc *service.Service) error {
			items = nil
			_, err := svc.Pull(ctx, request, d)
			return err
		}

		if input.Wait == 0 {
			return s.WithService(ctx, c, pull)
		}
		return c.WaitFor(ctx, input.Wait, func(waiting context.Context) error {
			return s.deps.Service.Wait(waiting, func(context.Context, bool) (app.Step, error) {
				err := s.WithService(ctx, c, pull)
				if d.HasOutput() {
					return app.Done, err
				}
				return app.Rest, err
			})
		})
	})
	return json.RawMessage("[]"), err // if there are items, the result that was set is written instead
}

type itemRow struct {
	Item         int64        `json:"item"`
	Queue        string       `json:"queue"`
	Subscription string       `json:"subscription"`
	Text         string       `json:"text"`
	Truncated    bool         `json:"truncated,omitempty"` // Text was shortened; Payload never is
	Key          *string      `json:"key"`
	Payload      rpc.Document `json:"payload"`
	Attempt      int64        `json:"attempt,omitempty"` // of a leased item
}

// encodeRows returns the result of the method pull: a status row for the subscription, and then a row
// for each item.
func encodeRows(plan inbox.Plan, items []inbox.Item) json.RawMessage {
	rows := []any{}
	var payloads []rpc.Document
	for _, b := range plan.Batches {
		if !b.Printed {
			continue
		}

		status := app.RowOf(b)
		rows = append(rows, status)

		attempts := map[int64]int64{}
		for _, lease := range b.Leases {
			attempts[lease.Item] = lease.Attempts
		}
		for i, text := range b.Texts {
			item := items[i]
			rows = append(rows, itemRow{
				Item: item.ID, Queue: status.Queue, Subscription: status.Subscription,
				Text: text, Truncated: slices.Contains(b.Truncated, item.ID),
				Key: item.Key, Attempt: attempts[item.ID],
			})
			payloads = append(payloads, item.Payload)
		}
	}
	return rpc.EncodeWithPayloads(rows, payloads...)
}

package mcpserver

import (
	"context"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

type ackInput struct {
	IDs          []int64 `json:"ids" jsonschema:"the items' ids: the numbers after # in their tags"`
	Subscription string  `json:"subscription,omitempty" jsonschema:"the subscription, if you have several to the items' queue"`
	As           string  `json:"as,omitempty" jsonschema:"the subscriber who takes them"`
	Note         string  `json:"note,omitempty" jsonschema:"what you will do, or why nothing: others see it when they show the item; at most 4 KiB"`
}

type ackOutput struct {
	Acked []app.Acked `json:"acked"`
	Notes []string    `json:"notes,omitempty"`
}

func (s *server) addAck(to *sdk.Server) {
	addTool(to, tool{
		name:       "ack",
		title:      "Take responsibility for items",
		idempotent: true,
		description: `Take responsibility for items of one subscription, all of them or none. Call it before you act on them. The first ack wins.
An error that says "already acked by WHO at SECONDS" or "leased by WHO until SECONDS" means that another agent has the item: leave it to them, and do not act on it.`,
	}, s.ack)
}

func (s *server) ack(ctx context.Context, c *call, input ackInput) (out ackOutput, err error) {
	done, err := s.ackItems(ctx, c, input)
	if err != nil {
		return out, err
	}

	for _, one := range done {
		out.Acked = append(out.Acked, one.Acked)
		out.Notes = append(out.Notes, one.Notes...)
	}
	return out, nil
}

func (s *server) ackItems(ctx context.Context, c *call, input ackInput) (done []service.Acked, err error) {
	who, err := s.checkClaim(c, input.As, input.IDs)
	if err != nil {
		return nil, err
	}

	request := app.AckMany{Items: input.IDs, Subscriber: who.Name, Subscription: input.Subscription, Note: input.Note}
	err = s.withService(ctx, c, func(svc *service.Service) error {
		done, err = service.Ack(ctx, svc.Inbox, who, request)
		return err
	})
	return done, err
}

type nackInput struct {
	IDs          []int64 `json:"ids" jsonschema:"the items' ids: the numbers after # in their tags"`
	Delay        string  `json:"delay,omitempty" jsonschema:"deliver them again only after this duration, such as 90s or 10m"`
	Subscription string  `json:"subscription,omitempty" jsonschema:"the subscription, if you have several to the items' queue"`
	As           string  `json:"as,omitempty" jsonschema:"the subscriber who gives them back"`
	Reason       string  `json:"reason,omitempty" jsonschema:"what went wrong: others see it when they show the item"`
}

type nackOutput struct {
	Nacked []app.Nacked `json:"nacked"`
	Notes  []string     `json:"notes,omitempty"`
}

func (s *server) addNack(to *sdk.Server) {
	addTool(to, tool{
		name: "nack", title: "Give items back",
		description: `Give back items that a pull leased to you and that you will not handle, all of them or none. The next pull of any subscriber gets them, or the first one after the delay. This counts as an attempt. After the last attempt, an item is parked.
Only a subscription with share one and consume on-ack leases items.`,
	}, s.nack)
}

func (s *server) nack(ctx context.Context, c *call, input nackInput) (out nackOutput, err error) {
	done, err := s.nackAttempt(ctx, c, input, 0)
	if err != nil {
		return out, err
	}

	for _, one := range done {
		out.Nacked = append(out.Nacked, one.Nacked)
		out.Notes = append(out.Notes, one.Notes...)
	}
	return out, nil
}

// nackAttempt releases the caller's leases on items, so that they can be delivered again. If
// attempt is not 0, it releases only leases with that attempt number.
func (s *server) nackAttempt(ctx context.Context, c *call, input nackInput, attempt int64) (done []service.Nacked, err error) {
	who, err := s.checkClaim(c, input.As, input.IDs)
	if err != nil {
		return nil, err
	}

	request := app.Nack{
		Items:        input.IDs,
		Subscriber:   who.Name,
		Subscription: input.Subscription,
		Reason:       input.Reason,
		Attempt:      attempt,
	}
	if input.Delay != "" {
		if request.Delay, err = inbox.ParseDuration(input.Delay); err != nil {
			return nil, argumentError("delay", err)
		}
	}

	err = s.withService(ctx, c, func(svc *service.Service) error {
		done, err = service.Nack(ctx, svc.Inbox, who, request)
		return err
	})
	return done, err
}

// checkClaim validates the item ids of an ack, nack or extend, and returns the call's subscriber.
func (s *server) checkClaim(c *call, as string, ids []int64) (session.Caller, error) {
	const remedy = "give the number after # in the item's tag"
	if len(ids) == 0 {
		return session.Caller{}, domain.Invalidf(remedy, "ids [] is empty")
	}
	for _, id := range ids {
		if id < 1 {
			return session.Caller{}, domain.Invalidf(remedy, "%d is not an item's id", id)
		}
	}
	return s.identifyReader(c, as)
}

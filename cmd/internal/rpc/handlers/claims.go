package handlers

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// AckInput holds the arguments of ack.
type AckInput struct {
	IDs          []int64 `json:"ids" jsonschema:"the items' ids: the numbers after # in their tags"`
	Subscription string  `json:"subscription,omitempty" jsonschema:"the subscription, if you have several to the items' queue"`
	As           string  `json:"as,omitempty" jsonschema:"the subscriber who takes them"`
	Note         string  `json:"note,omitempty" jsonschema:"what you will do, or why nothing: others see it when they show the item; at most 4 KiB"`
}

// AckItems acks all of the items for the caller, or none.
func (s *Set) AckItems(ctx context.Context, c *rpc.Call, input AckInput) (done []service.Acked, err error) {
	who, err := s.CheckClaim(c, input.As, input.IDs)
	if err != nil {
		return nil, err
	}

	request := app.AckMany{Items: input.IDs, Subscriber: who.Name, Subscription: input.Subscription, Note: input.Note}
	err = s.WithService(ctx, c, func(svc *service.Service) error {
		done, err = service.Ack(ctx, svc.Inbox, who, request)
		return err
	})
	return done, err
}

// NackInput holds the arguments of nack.
type NackInput struct {
	IDs          []int64 `json:"ids" jsonschema:"the items' ids: the numbers after # in their tags"`
	Delay        string  `json:"delay,omitempty" jsonschema:"deliver them again only after this duration, such as 90s or 10m"`
	Subscription string  `json:"subscription,omitempty" jsonschema:"the subscription, if you have several to the items' queue"`
	As           string  `json:"as,omitempty" jsonschema:"the subscriber who gives them back"`
	Reason       string  `json:"reason,omitempty" jsonschema:"what went wrong: others see it when they show the item"`
}

// NackAttempt releases the caller's leases on items, so that they can be delivered again. If
// attempt is not 0, it releases only leases with that attempt number.
func (s *Set) NackAttempt(ctx context.Context, c *rpc.Call, input NackInput, attempt int64) (done []service.Nacked, err error) {
	who, err := s.CheckClaim(c, input.As, input.IDs)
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
			return nil, rpc.ArgumentError("delay", err)
		}
	}

	err = s.WithService(ctx, c, func(svc *service.Service) error {
		done, err = service.Nack(ctx, svc.Inbox, who, request)
		return err
	})
	return done, err
}

// CheckClaim validates the item ids of an ack, nack or extend, and returns the call's subscriber.
func (s *Set) CheckClaim(c *rpc.Call, as string, ids []int64) (session.Caller, error) {
	const remedy = "give the number after # in the item's tag"
	if len(ids) == 0 {
		return session.Caller{}, domain.Invalidf(remedy, "ids [] is empty")
	}
	for _, id := range ids {
		if id < 1 {
			return session.Caller{}, domain.Invalidf(remedy, "%d is not an item's id", id)
		}
	}
	return s.IdentifyReader(c, as)
}

package mcpserver

import (
	"context"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/rpc/handlers"
)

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

func (s *server) ack(ctx context.Context, c *rpc.Call, input handlers.AckInput) (out ackOutput, err error) {
	done, err := s.AckItems(ctx, c, input)
	if err != nil {
		return out, err
	}

	for _, one := range done {
		out.Acked = append(out.Acked, one.Acked)
		out.Notes = append(out.Notes, one.Notes...)
	}
	return out, nil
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

func (s *server) nack(ctx context.Context, c *rpc.Call, input handlers.NackInput) (out nackOutput, err error) {
	done, err := s.NackAttempt(ctx, c, input, 0)
	if err != nil {
		return out, err
	}

	for _, one := range done {
		out.Nacked = append(out.Nacked, one.Nacked)
		out.Notes = append(out.Notes, one.Notes...)
	}
	return out, nil
}

package rpcserver

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/outbox"
)

type lookupInput struct {
	Workspace string `json:"workspace" jsonschema:"the prompt's workspace"`
	Session   string `json:"session" jsonschema:"the prompt's session"`
	ClientID  string `json:"client_id" jsonschema:"the id that the outbox got from the client"`
}

type fateRow struct {
	State      outbox.State `json:"state"`
	ID         string       `json:"id,omitempty"`
	AcceptedAt int64        `json:"accepted_at,omitempty"`
	EndedAt    int64        `json:"ended_at,omitempty"`
	Status     string       `json:"status,omitempty"`
	LastError  string       `json:"last_error,omitempty"`
}

// lookup says what has become of a prompt of the outbox (PY-7.15).
func (s *server) lookup(ctx context.Context, c *rpc.Call, input lookupInput) (fateRow, error) {
	var fate outbox.Fate
	err := s.WithService(ctx, c, func(svc *service.Service) (err error) {
		fate, err = svc.OutboxView().Lookup(ctx, outbox.Lane{Workspace: input.Workspace, Session: input.Session}, input.ClientID)
		return err
	})
	return newFateRow(fate), err
}

func newFateRow(fate outbox.Fate) fateRow {
	row := fateRow{State: fate.State, ID: fate.ID}
	if !fate.AcceptedAt.IsZero() {
		row.AcceptedAt = fate.AcceptedAt.Unix()
	}
	if !fate.EndedAt.IsZero() {
		row.EndedAt = fate.EndedAt.Unix()
	}
	if fate.Entry != nil {
		row.Status, row.LastError = fate.Entry.Status, fate.Entry.LastError
	}
	return row
}

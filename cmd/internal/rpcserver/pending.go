package rpcserver

import (
	"context"
	"slices"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc/handlers"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// pendingPublishes holds publish calls for one queue that arrived together, so that they can share
// a commit. They are stored before any other call is answered, which keeps the calls in order. They
// are also stored before the server waits for more input, which limits the size of a batch (RPC-7).
// The three slices have one element for each call, at the same index.
type pendingPublishes struct {
	requests []*jsonrpc.Request
	messages []app.Message
	drafts   []app.Draft
}

// deferPublish adds a request to the pending publishes, and reports whether it did. It declines
// other methods, invalid publishes, and a publish that has no other call to share a commit with.
func (s *server) deferPublish(ctx context.Context, request *jsonrpc.Request) bool {
	pending := &s.pending
	if request.Method != "publish" {
		return false
	}
	if isAlone := len(pending.requests) == 0 && !s.conn.HasLine(); isAlone {
		return false
	}

	var input handlers.PublishInput
	if s.publishArguments().Decode(request.Params, &input) != nil {
		return false
	}
	message, err := s.MessageOf(ctx, input)
	if err != nil {
		return false
	}
	draft, err := s.deps.Service.Inbox.Prepare(ctx, message)
	if err != nil {
		return false
	}

	if len(pending.messages) > 0 && pending.messages[0].Queue != message.Queue {
		s.flushPending(ctx)
	}
	pending.requests = append(pending.requests, request)
	pending.messages = append(pending.messages, message)
	pending.drafts = append(pending.drafts, draft)
	return true
}

// flushPending stores the pending publishes in one transaction, and responds to each.
func (s *server) flushPending(ctx context.Context) {
	pending := s.pending
	if len(pending.requests) == 0 {
		return
	}
	s.pending = pendingPublishes{}

	var done []app.Published
	err := s.WithService(ctx, callOfRequest(pending.requests[0]), func(svc *service.Service) (err error) {
		done, err = svc.PublishBatch(ctx, pending.messages[0].Queue, pending.drafts)
		return err
	})

	for i, request := range pending.requests {
		switch {
		case err == nil:
			notes := s.deps.Service.PublishNotes(ctx, pending.messages[i], done[i])
			result := handlers.PublishOutput{ID: done[i].ID, Scheduled: done[i].Scheduled, Duplicate: done[i].Duplicate, Notes: notes}
			s.respond(ctx, request, result, nil)
		case slices.Contains([]domain.Code{domain.Invalid, domain.Payload, domain.Full}, domain.CodeOf(err)):
			s.runMethod(ctx, request) // retry it alone, since another call may have caused the error
		default:
			s.respond(ctx, request, nil, err)
		}
	}
}

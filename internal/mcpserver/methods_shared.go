package mcpserver

import (
	"context"
	"slices"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/service"
)

// pendingPublishes are calls that arrived together, for one queue. They share a commit. They are
// stored before anything else is answered or more input is read, which keeps their order and
// bounds their size (RPC-7).
type pendingPublishes struct {
	requests []*jsonrpc.Request
	messages []app.Message
	drafts   []app.Draft
}

// deferPublish keeps a valid publish for flush, unless it is alone.
func (s *methodServer) deferPublish(ctx context.Context, request *jsonrpc.Request) bool {
	pending := &s.pending
	if request.Method != "publish" || len(pending.requests) == 0 && !s.conn.lines.HasLine() {
		return false
	}
	var input publishInput
	if decodeArguments(request.Params, s.publishSchema(), &input) != nil {
		return false
	}
	message, err := input.message()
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
	pending.requests, pending.messages, pending.drafts = append(pending.requests, request), append(pending.messages, message), append(pending.drafts, draft)
	return true
}

// flushPending stores and answers the held publishes.
func (s *methodServer) flushPending(ctx context.Context) {
	pending := s.pending
	if len(pending.requests) == 0 {
		return
	}
	s.pending = pendingPublishes{}
	var done []app.Published
	err := s.withService(callOfRequest(pending.requests[0]).addToContext(ctx), func(svc *service.Service) (err error) {
		done, err = svc.PublishBatch(ctx, pending.messages[0].Queue, pending.drafts)
		return err
	})
	for i, request := range pending.requests {
		switch {
		case err == nil:
			notes := s.deps.Service.PublishNotes(ctx, pending.messages[i], done[i])
			s.respond(ctx, request, publishOutput{done[i].ID, done[i].Scheduled, done[i].Duplicate, notes}, nil)
		case slices.Contains([]domain.Code{domain.Invalid, domain.Payload, domain.Full}, domain.CodeOf(err)):
			s.runMethod(ctx, request) // the fault may be another call's
		default:
			s.respond(ctx, request, nil, err)
		}
	}
}

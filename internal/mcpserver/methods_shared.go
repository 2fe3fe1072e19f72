package mcpserver

import (
	"context"
	"slices"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/service"
)

// heldPublishes are calls that arrived together, for one queue. They share a commit. They are
// stored before anything else is answered or more input is read, which keeps their order and
// bounds their size (RPC-7).
type heldPublishes struct {
	requests []*jsonrpc.Request
	messages []app.Message
	drafts   []app.Draft
}

// hold keeps a valid publish for flush, unless it is alone.
func (s *methodServer) hold(ctx context.Context, request *jsonrpc.Request) bool {
	h := &s.held
	if request.Method != "publish" || len(h.requests) == 0 && !s.conn.lines.HasLine() {
		return false
	}
	var input publishInput
	if read(request.Params, s.publishSchema(), &input) != nil {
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
	if len(h.messages) > 0 && h.messages[0].Queue != message.Queue {
		s.flush(ctx)
	}
	h.requests, h.messages, h.drafts = append(h.requests, request), append(h.messages, message), append(h.drafts, draft)
	return true
}

// flush stores and answers the held publishes.
func (s *methodServer) flush(ctx context.Context) {
	h := s.held
	if len(h.requests) == 0 {
		return
	}
	s.held = heldPublishes{}
	var done []app.Published
	err := s.work(callIn(h.requests[0]).within(ctx), func(svc *service.Service) (err error) {
		done, err = svc.PublishBatch(ctx, h.messages[0].Queue, h.drafts)
		return err
	})
	for i, request := range h.requests {
		switch {
		case err == nil:
			notes := s.deps.Service.PublishNotes(ctx, h.messages[i], done[i])
			s.respond(ctx, request, publishOutput{done[i].ID, done[i].Scheduled, done[i].Duplicate, notes}, nil)
		case slices.Contains([]domain.Code{domain.Invalid, domain.Payload, domain.Full}, domain.CodeOf(err)):
			s.answer(ctx, request) // the fault may be another call's
		default:
			s.respond(ctx, request, nil, err)
		}
	}
}

package mcpserver

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/netprogram"
)

// method answers one call (RPC-1).
type method func(ctx context.Context, params json.RawMessage) (result any, err error)

// methodServer answers the calls of one program.
type methodServer struct {
	*server
	conn    *conn
	methods map[string]method

	waiting sync.WaitGroup
	mu      sync.Mutex
	cancels map[jsonrpc.ID]context.CancelFunc // of the calls that wait
	broken  error                             // of the output
}

// ServeMethods answers calls in plain JSON-RPC until the input or ctx ends. It returns
// after all calls have ended (RPC-1).
func ServeMethods(ctx context.Context, deps netprogram.ServerDeps) error {
	s := &methodServer{
		server: &server{deps: deps, gate: make(chan struct{}, 1), open: true},
		conn:   newConn(deps), cancels: map[jsonrpc.ID]context.CancelFunc{},
	}
	s.conn.plain = true
	s.conn.refused = func(id jsonrpc.ID, err error) *jsonrpc.Response {
		return &jsonrpc.Response{ID: id, Error: methodError(err)}
	}
	s.methods = s.all()
	stop := context.AfterFunc(ctx, func() { _ = s.conn.Close() })
	defer stop()
	defer s.pulls.Wait()
	defer s.waiting.Wait()
	for {
		message, err := s.conn.Read(ctx)
		if errors.Is(err, io.EOF) {
			return s.outcome(ctx)
		}
		if err != nil {
			return err
		}
		if request, ok := message.(*jsonrpc.Request); ok {
			s.take(ctx, request)
		}
	}
}

// outcome returns the error with which the server ends.
func (s *methodServer) outcome(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.broken == nil || ctx.Err() != nil {
		return nil
	}
	return &domain.Error{Code: domain.Output, Text: "the connection to the caller broke", Err: s.broken}
}

// take answers a request before the next one is read. A call that may wait is answered in
// another goroutine, and the next one is read when it begins to wait (RPC-4).
func (s *methodServer) take(ctx context.Context, request *jsonrpc.Request) {
	if !request.IsCall() {
		s.cancel(request)
		return
	}
	var may struct {
		Wait json.RawMessage `json:"wait"`
	}
	if request.Method != "pull" && request.Method != "send" || json.Unmarshal(request.Params, &may) != nil || may.Wait == nil {
		s.answer(ctx, request)
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	s.mu.Lock()
	s.cancels[request.ID] = cancel
	s.mu.Unlock()
	s.waiting.Go(func() {
		defer func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			delete(s.cancels, request.ID)
			cancel()
		}()
		s.answer(ctx, request)
	})
	extra, _ := request.Extra.(*sdk.RequestExtra)
	<-callOf(extra).after
}

// cancel ends a call that waits.
func (s *methodServer) cancel(request *jsonrpc.Request) {
	id, ok := cancelledID(request)
	s.mu.Lock()
	defer s.mu.Unlock()
	if cancel := s.cancels[id]; ok && cancel != nil {
		cancel()
	}
}

func (s *methodServer) answer(ctx context.Context, request *jsonrpc.Request) {
	answer := &jsonrpc.Response{ID: request.ID}
	if do := s.methods[request.Method]; do == nil {
		answer.Error = &jsonrpc.Error{Code: jsonrpc.CodeMethodNotFound, Message: "there is no method " + domain.Shorten(request.Method)}
	} else {
		extra, _ := request.Extra.(*sdk.RequestExtra)
		result, err := do(callOf(extra).within(ctx), request.Params)
		if err != nil {
			answer.Error = methodError(err)
		} else {
			answer.Result = json.RawMessage(domain.JSON(result))
		}
	}
	if err := s.conn.Write(ctx, answer); err != nil {
		s.mu.Lock()
		s.broken = err
		s.mu.Unlock()
		_ = s.conn.Close()
	}
}

// typed returns a method for a function with typed arguments.
func typed[In, Out any](do func(context.Context, In) (Out, error)) method {
	schema := sync.OnceValue(schemaOf[In])
	return func(ctx context.Context, params json.RawMessage) (any, error) {
		var input In
		if err := read(params, schema(), &input); err != nil {
			return nil, err
		}
		return do(ctx, input)
	}
}

// Package rpcserver is tundish rpc. It serves the inbox to a program in another language, such as the Python client,
// as plain JSON-RPC methods on standard input and output. Start reading at [Serve].
package rpcserver

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/cmd/internal/lib/jsonsplit"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/rpc/handlers"
	"github.com/tundish-go/tundish/domain"
)

// method handles one JSON-RPC method (RPC-1).
type method func(ctx context.Context, c *rpc.Call, params json.RawMessage) (result any, err error)

// server serves plain JSON-RPC methods to one program.
type server struct {
	*handlers.Set
	deps    netprogram.ServerDeps
	conn    *rpc.Conn
	methods map[string]method

	pending          pendingPublishes // used only by the reading goroutine
	publishArguments func() rpc.Arguments[handlers.PublishInput]

	waitingCalls sync.WaitGroup // the goroutines of calls that may wait
	consumers    sync.RWMutex   // each running consume holds a read lock; shutdown takes the write lock

	mu       sync.Mutex             // guards the fields below
	jobs     map[int64]chan<- error // receives the result of each job that the caller has not finished
	lastJob  int64
	writeErr error // the last error from writing the output
}

// Serve serves plain JSON-RPC until the input ends or ctx is cancelled. It returns after all
// calls have ended (RPC-1).
func Serve(ctx context.Context, deps netprogram.ServerDeps) error {
	s := &server{Set: handlers.ForProgram(deps), deps: deps, jobs: map[int64]chan<- error{}}
	s.conn = rpc.NewConn(deps, rpc.Protocol{
		IsPlain:      true,
		FlushPending: func() { s.flushPending(ctx) },
		ErrorResponse: func(id jsonrpc.ID, err error) *jsonrpc.Response {
			return &jsonrpc.Response{ID: id, Error: methodError(err)}
		},
	})
	s.publishArguments = sync.OnceValue(rpc.ArgumentsOf[handlers.PublishInput])
	s.methods = s.methodTable()

	stop := context.AfterFunc(ctx, func() {
		s.consumers.Lock() // wait for the consumers, which need the connection while they drain
		defer s.consumers.Unlock()
		_ = s.conn.Close()
	})
	defer stop()
	defer s.conn.WaitForDeliveries()
	defer s.waitingCalls.Wait()

	for {
		message, err := s.conn.Read(ctx)
		if errors.Is(err, io.EOF) {
			return s.exitError(ctx)
		}
		if err != nil {
			_ = s.conn.Close()
			return err
		}
		if request, ok := message.(*jsonrpc.Request); ok {
			s.dispatch(ctx, request)
		}
	}
}

// exitError returns the result of Serve once the input has ended.
func (s *server) exitError(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writeErr == nil || ctx.Err() != nil {
		return nil
	}
	return &domain.Error{Code: domain.Output, Text: "the connection to the caller broke", Err: s.writeErr}
}

// dispatch handles one request, and returns when the next request may be read. Most calls are
// answered by then, but a publish may be left pending, to share a commit with later publishes. A
// call that may block for long runs in another goroutine, and dispatch returns as soon as that call
// begins to wait or is answered (RPC-4).
func (s *server) dispatch(ctx context.Context, request *jsonrpc.Request) {
	if !request.IsCall() {
		s.handleNotification(ctx, request)
		return
	}
	if s.deferPublish(ctx, request) {
		return
	}

	s.flushPending(ctx)
	if !mayWait(request) {
		s.runMethod(ctx, request)
		return
	}

	if request.Method == "consume" {
		s.conn.UseGoPoller() // from now on, most messages are results that wake a worker (RPC-6.6)
	}

	ctx, cancel := context.WithCancel(ctx)
	waiting := callOfRequest(request)
	waiting.StopWaiting = cancel

	s.waitingCalls.Go(func() {
		defer cancel()
		s.runMethod(ctx, request)
	})
	<-waiting.Yielded()
}

func callOfRequest(request *jsonrpc.Request) *rpc.Call {
	extra, _ := request.Extra.(*sdk.RequestExtra)
	return rpc.CallOf(extra)
}

// mayWait reports whether a request can block for long: any consume, and a pull or send with the
// parameter wait.
func mayWait(request *jsonrpc.Request) bool {
	if request.Method != "pull" && request.Method != "send" {
		return request.Method == "consume"
	}
	params, _, _ := jsonsplit.Members(request.Params) // the method itself refuses bad parameters
	return params["wait"] != nil
}

// handleNotification handles a request that gets no response. It finishes a job (RPC-6.5) or cancels a waiting call, and
// ignores anything else.
func (s *server) handleNotification(ctx context.Context, request *jsonrpc.Request) {
	if request.Method == "finish" {
		s.flushPending(ctx) // what the job has published must be stored before its ack
		if _, err := s.methods["finish"](ctx, nil, request.Params); err != nil {
			s.deps.Note("a job could not be finished: %v", err)
		}
		return
	}

	if target := s.conn.CallCancelledBy(request); target != nil && target.StopWaiting != nil {
		target.StopWaiting()
	}
}

func (s *server) runMethod(ctx context.Context, request *jsonrpc.Request) {
	do := s.methods[request.Method]
	if do == nil {
		s.respond(ctx, request, nil, &jsonrpc.Error{Code: jsonrpc.CodeMethodNotFound, Message: "there is no method " + domain.Shorten(request.Method)})
		return
	}
	result, err := do(ctx, callOfRequest(request), request.Params)
	s.respond(ctx, request, result, err)
}

func (s *server) respond(ctx context.Context, request *jsonrpc.Request, result any, err error) {
	response := &jsonrpc.Response{ID: request.ID}
	if err != nil {
		response.Error = methodError(err)
	} else if encoded, isEncoded := result.(json.RawMessage); isEncoded {
		response.Result = encoded
	} else {
		response.Result = json.RawMessage(domain.JSON(result))
	}
	if err := s.conn.Write(ctx, response); err != nil {
		s.endAfterFailedWrite(err)
	}
}

// endAfterFailedWrite closes the connection, which ends the server with that error.
func (s *server) endAfterFailedWrite(err error) {
	s.mu.Lock()
	s.writeErr = err
	s.mu.Unlock()
	_ = s.conn.Close()
}

// typedMethod adapts a function with typed parameters to a method, which validates and decodes
// them.
func typedMethod[In, Out any](do func(context.Context, *rpc.Call, In) (Out, error)) method {
	arguments := sync.OnceValue(rpc.ArgumentsOf[In])
	return func(ctx context.Context, c *rpc.Call, params json.RawMessage) (any, error) {
		var input In
		if err := arguments().Decode(params, &input); err != nil {
			return nil, err
		}
		return do(ctx, c, input)
	}
}

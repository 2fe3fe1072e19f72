package delivery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-15.18
func TestClassifyGivesEachNetworkErrorItsOutcome(t *testing.T) {
	post := func(err error) error { return &url.Error{Op: "Post", URL: "http://h/", Err: err} }
	op := func(name string, err error) error { return &net.OpError{Op: name, Net: "tcp", Err: err} }
	unparsed := &url.Error{Op: "parse", URL: "http://h:x/", Err: errors.New("invalid port")}
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	for name, c := range map[string]struct {
		err  error
		want outbox.Outcome
	}{
		"nil":                        {nil, outbox.Delivered},
		"plain":                      {errors.New("refused"), outbox.Definitive},
		"no such file":               {&fs.PathError{Op: "open", Path: "x", Err: syscall.ENOENT}, outbox.Definitive},
		"bad address":                {unparsed, outbox.Definitive},
		"lease lost":                 {outbox.ErrLeaseLost, outbox.Definitive},
		"cancelled":                  {fmt.Errorf("send: %w", context.Canceled), outbox.UnknownOutcome},
		"deadline":                   {late.Err(), outbox.UnknownOutcome},
		"deadline of a file":         {os.ErrDeadlineExceeded, outbox.UnknownOutcome},
		"end of file":                {io.EOF, outbox.UnknownOutcome},
		"cut in the answer":          {fmt.Errorf("decode: %w", io.ErrUnexpectedEOF), outbox.UnknownOutcome},
		"closed connection":          {net.ErrClosed, outbox.UnknownOutcome},
		"reset":                      {op("read", syscall.ECONNRESET), outbox.UnknownOutcome},
		"broken pipe":                {op("write", syscall.EPIPE), outbox.UnknownOutcome},
		"client: cut":                {post(io.EOF), outbox.UnknownOutcome},
		"client: stream":             {post(errors.New("stream error")), outbox.UnknownOutcome},
		"body: server went away":     {fmt.Errorf("read: %w", errors.New("http2: server sent GOAWAY and closed the connection")), outbox.UnknownOutcome},
		"body: protocol error":       {errors.New("connection error: PROTOCOL_ERROR"), outbox.UnknownOutcome},
		"the receiver's own words":   {errors.New("409: connection error: no agent"), outbox.Definitive},
		"client: reset":              {post(op("read", syscall.ECONNRESET)), outbox.UnknownOutcome},
		"client: nobody listens":     {post(op("dial", syscall.ECONNREFUSED)), outbox.TransientOutcome},
		"client: connect timed out":  {post(op("dial", os.ErrDeadlineExceeded)), outbox.TransientOutcome},
		"client: no such host":       {post(&net.DNSError{Err: "no such host", Name: "h", IsNotFound: true}), outbox.TransientOutcome},
		"marked pointless":           {outbox.Pointless(post(io.EOF)), outbox.PointlessOutcome},
		"marked transient":           {outbox.Transient(context.DeadlineExceeded), outbox.TransientOutcome},
		"marked prior":               {outbox.PriorAttemptPending(io.EOF), outbox.PriorPending},
		"marked ambiguous":           {outbox.Ambiguous(op("dial", syscall.ECONNREFUSED)), outbox.UnknownOutcome},
		"the receiver asks for time": {outbox.RetryAfter(io.EOF, time.Minute), outbox.TransientOutcome},
		"postponed":                  {&domain.PostponeError{After: time.Minute}, outbox.TransientOutcome},
		"postponed after a cut":      {errors.Join(io.EOF, &domain.PostponeError{After: time.Minute}), outbox.UnknownOutcome},
		"parked":                     {&domain.ParkError{}, outbox.PointlessOutcome},
		"parked after a cut":         {&domain.ParkError{Err: io.EOF}, outbox.UnknownOutcome},
		"parked, as nobody listens":  {&domain.ParkError{Err: op("dial", syscall.ECONNREFUSED)}, outbox.PointlessOutcome},
	} {
		if got, _ := outbox.OutcomeOf(Classify(c.err)); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
		if c.err != nil && Classify(c.err).Error() != c.err.Error() {
			t.Errorf("%s: the text became %q", name, Classify(c.err))
		}
	}
}

// The errors come from net/http itself, so this test notices if their texts change.
// Rules: OUT-15.18
func TestBrokenResponseIsAnUnknownOutcome(t *testing.T) {
	for name, breakOff := range map[string]func(*httptest.Server){
		"the handler aborts":    func(*httptest.Server) { panic(http.ErrAbortHandler) },
		"the connection closes": (*httptest.Server).CloseClientConnections,
	} {
		for _, useHTTP2 := range []bool{false, true} {
			server, reading := httptest.NewUnstartedServer(nil), make(chan struct{})
			server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_ = http.NewResponseController(w).Flush()
				<-reading
				breakOff(server)
			})
			server.EnableHTTP2 = useHTTP2
			server.StartTLS()
			response, err := server.Client().Get(server.URL)
			close(reading)
			if err != nil {
				t.Fatal(err)
			}
			_, err = io.ReadAll(response.Body)
			if got, _ := outbox.OutcomeOf(Classify(err)); got != outbox.UnknownOutcome {
				t.Errorf("%s over %s: outcome %d for %v", name, response.Proto, got, err)
			}
			_ = response.Body.Close()
			server.Close()
		}
	}
}

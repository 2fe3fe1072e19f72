package delivery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"os"
	"syscall"
	"testing"
	"time"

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
		"client: reset":              {post(op("read", syscall.ECONNRESET)), outbox.UnknownOutcome},
		"client: nobody listens":     {post(op("dial", syscall.ECONNREFUSED)), outbox.TransientOutcome},
		"client: connect timed out":  {post(op("dial", os.ErrDeadlineExceeded)), outbox.TransientOutcome},
		"client: no such host":       {post(&net.DNSError{Err: "no such host", Name: "h", IsNotFound: true}), outbox.TransientOutcome},
		"marked pointless":           {outbox.Pointless(post(io.EOF)), outbox.PointlessOutcome},
		"marked transient":           {outbox.Transient(context.DeadlineExceeded), outbox.TransientOutcome},
		"marked prior":               {outbox.PriorAttemptPending(io.EOF), outbox.PriorPending},
		"marked ambiguous":           {outbox.Ambiguous(op("dial", syscall.ECONNREFUSED)), outbox.UnknownOutcome},
		"the receiver asks for time": {outbox.RetryAfter(io.EOF, time.Minute), outbox.TransientOutcome},
	} {
		if got, _ := outbox.OutcomeOf(Classify(c.err)); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
		if c.err != nil && Classify(c.err).Error() != c.err.Error() {
			t.Errorf("%s: the text became %q", name, Classify(c.err))
		}
	}
}

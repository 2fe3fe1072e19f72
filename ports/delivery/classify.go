package delivery

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Classify marks an error that a deliverer returned without a mark, so that deliverers
// can return network errors as they are (OUT-15). Without a connection, the error is
// transient. After a timeout, a broken connection or a cancelled context it is
// ambiguous, because the receiver may have the entry. All other errors, and those with
// a mark, do not change.
func Classify(err error) error {
	if outcome, _ := outbox.OutcomeOf(err); outcome != outbox.Definitive {
		return err
	}
	switch {
	case failedToConnect(err):
		return outbox.Transient(err)
	case wasInterrupted(err):
		return outbox.Ambiguous(err)
	}
	return err
}

// failedToConnect reports whether there was no connection, so that nothing can have been
// sent.
func failedToConnect(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return true
	}
	_, ok := errors.AsType[*net.DNSError](err)
	return ok
}

// wasInterrupted reports whether err has interrupted a request that may have reached the
// receiver.
func wasInterrupted(err error) bool {
	for _, end := range []error{context.Canceled, context.DeadlineExceeded, io.EOF, io.ErrUnexpectedEOF, io.ErrClosedPipe, net.ErrClosed} {
		if errors.Is(err, end) {
			return true
		}
	}
	if late, ok := errors.AsType[interface {
		error
		Timeout() bool
	}](err); ok && late.Timeout() {
		return true
	}
	if _, ok := errors.AsType[*net.OpError](err); ok {
		return true
	}
	// http.Client has other errors too, for example for a broken HTTP/2 stream.
	request, ok := errors.AsType[*url.Error](err)
	return ok && request.Op != "parse"
}

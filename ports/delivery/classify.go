package delivery

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"regexp"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Classify marks a network error as transient or ambiguous, so that deliverers can return such errors directly
// (OUT-15). A failure to connect is transient. A timeout, a broken connection or a canceled context is ambiguous,
// because the receiver may have received the entry. Any other error is returned unchanged, as is an error that is
// already marked to indicate whether the entry arrived.
func Classify(err error) error {
	if outbox.TellsOfArrival(err) {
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
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Op != "parse"
	}
	return regexp.MustCompile(brokenResponse).MatchString(err.Error())
}

// brokenResponse matches the other errors of reading a response's body: those of HTTP/2, and that of
// a chunked body that is cut off at its end. Package net/http exports no type or value for them.
const brokenResponse = `http2: |stream error: stream ID \d|connection error: [A-Z]+_[A-Z]+|unexpected EOF reading trailer`

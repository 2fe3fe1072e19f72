package httpsend

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

const maxHeaderBytes = 64 << 10

// UnsentError says that no byte of a request was sent.
type UnsentError struct{ Err error }

func (e *UnsentError) Error() string { return e.Err.Error() }
func (e *UnsentError) Unwrap() error { return e.Err }

// Dialer sends each request on a connection of its own.
type Dialer struct {
	TLS     *tls.Config   // for https; certificates are verified
	Timeout time.Duration // for connecting, including the TLS handshake
}

// Do sends one request and returns its response, whose body the caller must close. It calls
// beforeSend right before the first byte, and sends nothing if that fails. The error is an
// [UnsentError] if no byte was sent. Once Do has returned an error, nothing more is sent.
//
// Each request gets a new connection. If a reused one broke, it would be unknown whether the server
// has the request, and the transport might send it twice. Do follows no redirects and uses no
// proxy.
func (d Dialer) Do(request *http.Request, beforeSend func() error) (Response, error) {
	ctx := request.Context()
	conn, err := d.dial(ctx, request)
	if err != nil {
		return Response{}, &UnsentError{fmt.Errorf("it cannot be reached: %w", err)}
	}
	if err := beforeSend(); err != nil {
		return Response{}, &UnsentError{errors.Join(err, conn.Close())}
	}
	if ctx.Err() != nil {
		return Response{}, &UnsentError{errors.Join(context.Cause(ctx), conn.Close())}
	}

	useConn := func(context.Context, string, string) (net.Conn, error) { return conn, nil }
	transport := &http.Transport{
		DialContext: useConn, DialTLSContext: useConn,
		DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: maxHeaderBytes,
	}
	began := time.Now()
	response, err := transport.RoundTrip(request)
	if err == nil && !conn.maybeSent.Load() {
		err = errors.Join(errors.New("it responded before the request was sent"), response.Body.Close())
	}
	if err == nil {
		return Response{Response: response, Delay: time.Since(began)}, nil
	}
	_ = conn.Close() // from now on, nothing is sent
	if !conn.maybeSent.Load() {
		err = &UnsentError{err}
	}
	return Response{}, err
}

func (d Dialer) dial(ctx context.Context, request *http.Request) (*trackedConn, error) {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()

	port := request.URL.Port()
	if port == "" {
		port = "80"
		if request.URL.Scheme == "https" {
			port = "443"
		}
	}
	address := net.JoinHostPort(request.URL.Hostname(), port)

	var conn net.Conn
	var err error
	if request.URL.Scheme == "https" {
		conn, err = (&tls.Dialer{Config: d.TLS}).DialContext(ctx, "tcp", address)
	} else {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", address)
	}
	return &trackedConn{Conn: conn}, err
}

// trackedConn is a connection that records whether any byte may have been sent. Only one goroutine
// writes to it.
type trackedConn struct {
	net.Conn
	maybeSent atomic.Bool // also true while a write is in progress
	sent      bool        // a finished write has sent something; only for the writing goroutine
}

// Write implements [net.Conn]. A write that fails before its first byte leaves maybeSent as it was.
//
// After the first byte, Write reports no error. A server may answer and hang up without reading the
// whole body, and the transport would then return the failed write instead of that answer. If there
// is no answer, reading fails too (OUT-15.10).
func (c *trackedConn) Write(p []byte) (int, error) {
	c.maybeSent.Store(true)
	n, err := c.Conn.Write(p)
	c.sent = c.sent || n > 0
	c.maybeSent.Store(c.sent)
	if c.sent {
		return len(p), nil
	}
	return n, err
}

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

// Dialer opens connections.
type Dialer struct {
	TLS     *tls.Config // for https; certificates are verified
	Timeout time.Duration
}

// Do sends one request on a new connection and returns its answer, whose body the caller
// must close. It calls held right before the first byte. The error is an [UnsentError] if
// no byte was sent. After an error, none will be.
//
// It uses a new connection, because if an old one breaks, it is unknown whether the server
// has the request, and the transport might send it twice. It does not follow redirects or
// use a proxy.
func (d Dialer) Do(request *http.Request, beforeSend func() error) (*http.Response, error) {
	ctx := request.Context()
	conn, err := d.dial(ctx, request)
	if err != nil {
		return nil, &UnsentError{fmt.Errorf("it cannot be reached: %w", err)}
	}
	if err := beforeSend(); err != nil {
		return nil, &UnsentError{errors.Join(err, conn.Close())}
	}
	if ctx.Err() != nil {
		return nil, &UnsentError{errors.Join(context.Cause(ctx), conn.Close())}
	}
	useConn := func(context.Context, string, string) (net.Conn, error) { return conn, nil }
	transport := &http.Transport{
		DialContext: useConn, DialTLSContext: useConn,
		DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: maxHeaderBytes,
	}
	response, err := transport.RoundTrip(request)
	if err == nil && !conn.maybeSent.Load() {
		err = errors.Join(errors.New("it answered before it was asked"), response.Body.Close())
	}
	if err == nil {
		return response, nil
	}
	_ = conn.Close() // from now on, nothing is sent
	if !conn.maybeSent.Load() {
		err = &UnsentError{err}
	}
	return nil, err
}

func (d Dialer) dial(ctx context.Context, request *http.Request) (*trackedConn, error) {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	port := request.URL.Port()
	if port == "" {
		port = map[bool]string{false: "80", true: "443"}[request.URL.Scheme == "https"]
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

// trackedConn knows whether a byte may have been sent. Only one goroutine writes to it.
type trackedConn struct {
	net.Conn
	maybeSent atomic.Bool
	sent      bool // a write has sent something
}

// Write implements [net.Conn]. If the first write sends no byte, it does not count.
func (c *trackedConn) Write(p []byte) (int, error) {
	c.maybeSent.Store(true)
	n, err := c.Conn.Write(p)
	c.sent = c.sent || n > 0
	c.maybeSent.Store(c.sent)
	return n, err
}

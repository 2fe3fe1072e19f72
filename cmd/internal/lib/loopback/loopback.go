// Package loopback is the HTTP plumbing that tundish's servers share. They listen only on the
// loopback interface. Even so, everybody on the machine can connect to them: other users, and every
// web page that is open in a browser.
package loopback

import (
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// Listen listens on a loopback address, such as 127.0.0.1:7717, and rejects any other (SEC-1). If
// another program has the port, the error wraps syscall.EADDRINUSE.
func Listen(ctx context.Context, address string) (net.Listener, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil || !IsLocalHost(address) {
		return nil, &domain.Error{
			Code: domain.Invalid, Text: "the address " + domain.Shorten(address) + " is not one of this machine",
			Remedy: "use 127.0.0.1:PORT; to reach it from another machine, forward the port with ssh -L",
		}
	}
	if host == "localhost" { // do not trust what the name resolves to
		address = net.JoinHostPort("127.0.0.1", port)
	}
	var config net.ListenConfig
	l, err := config.Listen(ctx, "tcp", address)
	if err != nil {
		return nil, &domain.Error{Code: domain.IO, Text: "tundish cannot listen on " + address, Err: err, Remedy: "name another port"}
	}
	return l, nil
}

// IsLocalHost reports whether the Host header of a request names the loopback interface. Any port is
// allowed, because a tunnel uses another port than the server (SEC-2).
func IsLocalHost(host string) bool {
	name := host
	if without, _, err := net.SplitHostPort(host); err == nil {
		name = without
		if name == "::1" {
			name = "[::1]"
		}
	}
	return name == "127.0.0.1" || name == "localhost" || name == "[::1]"
}

// OnlyThisMachine wraps a handler so that it rejects requests for other host names. That defeats
// DNS rebinding, where a foreign web page reaches the server under the page's own name (SEC-2).
func OnlyThisMachine(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !IsLocalHost(r.Host) {
			http.Error(w, "this server answers only to 127.0.0.1, localhost and [::1]", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// maxIdleConns is how many connections may wait for a request at the same time.
const maxIdleConns = 100

// Serve serves HTTP until ctx ends, and then gives open requests a few seconds to finish. Idle
// connections cannot lock others out, because the oldest are closed when there are too many
// (SEC-1).
func Serve(ctx context.Context, l net.Listener, handler http.Handler) error {
	idle := &idleConns{}
	server := &http.Server{
		Handler: handler, ConnState: idle.track,
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 30 * time.Second, WriteTimeout: time.Minute, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
	}

	ended := make(chan error, 1)
	go func() { ended <- server.Serve(l) }()
	select {
	case err := <-ended:
		return &domain.Error{Code: domain.IO, Text: "the server has stopped", Err: err}
	case <-ctx.Done():
	}

	shutdownCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
	defer cancel()
	err := server.Shutdown(shutdownCtx)
	if err != nil {
		err = server.Close()
	}

	if served := <-ended; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	if errors.Is(err, net.ErrClosed) {
		err = nil
	}
	return err
}

// idleConns holds the connections that wait for a request, the oldest first.
type idleConns struct {
	mu    sync.Mutex
	conns []net.Conn
}

// track is the server's ConnState hook. It closes the oldest idle connection if there are more than
// maxIdleConns.
func (s *idleConns) track(conn net.Conn, state http.ConnState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at := slices.Index(s.conns, conn); at >= 0 {
		s.conns = slices.Delete(s.conns, at, at+1)
	}
	if state != http.StateNew && state != http.StateIdle {
		return
	}
	s.conns = append(s.conns, conn)
	if len(s.conns) > maxIdleConns {
		_ = s.conns[0].Close()
		s.conns = s.conns[1:]
	}
}

package pgtest

import (
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Distant is a TCP proxy that makes a server appear to be far away. To keep tests fast, it delays only the first
// response on each connection. Tests count round trips instead of timing them.
type Distant struct {
	Host      string       // includes the port
	Trips     atomic.Int64 // round trips, except those that only roll back
	Rollbacks atomic.Int64 // rollbacks that were sent on their own
}

// Distant starts a proxy that forwards connections to the server, or to its pooler, until the test ends.
func (s *Server) Distant(tb testing.TB, pooled bool, trip time.Duration) *Distant {
	tb.Helper()
	listener, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = listener.Close() })

	port := serverPort
	if pooled {
		port = poolerPort
	}

	d := &Distant{Host: listener.Addr().String()}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			time.AfterFunc(trip, func() { d.serve(client, filepath.Join(s.dir, fmt.Sprintf(".s.PGSQL.%d", port))) })
		}
	}()
	return d
}

func (d *Distant) serve(client net.Conn, socket string) {
	defer client.Close()
	server, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: socket})
	if err != nil {
		return
	}

	var answers sync.WaitGroup
	defer answers.Wait()
	defer server.Close()
	answers.Go(func() {
		_, _ = io.Copy(client, server)
		_ = client.Close()
	})

	for buffer := make([]byte, 1<<16); ; {
		n, err := client.Read(buffer)
		switch {
		case err != nil:
			return
		case strings.HasSuffix(string(buffer[:n]), "ROLLBACK\x00"):
			d.Rollbacks.Add(1)
		case buffer[0] != 'X': // a goodbye gets no answer
			d.Trips.Add(1)
		}
		_, _ = server.Write(buffer[:n])
	}
}

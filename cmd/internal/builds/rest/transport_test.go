package rest

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/domain/forges"
)

// lossyNetwork joins a client and a server in memory. It can leave the open connections silent.
type lossyNetwork struct {
	accepted chan net.Conn
	dialed   atomic.Int32
	deadUpTo atomic.Int32 // connections up to this number lose what the client writes
}

type lossyConn struct {
	net.Conn
	network *lossyNetwork
	number  int32
}

func (c lossyConn) Write(data []byte) (int, error) {
	if c.number <= c.network.deadUpTo.Load() {
		return len(data), nil
	}
	return c.Conn.Write(data)
}

func (n *lossyNetwork) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	n.accepted <- server
	return lossyConn{client, n, n.dialed.Add(1)}, nil
}

func (n *lossyNetwork) Accept() (net.Conn, error) {
	if conn, open := <-n.accepted; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (n *lossyNetwork) Close() error {
	close(n.accepted)
	return nil
}

func (n *lossyNetwork) Addr() net.Addr { return &net.UnixAddr{} }

// Rules: WATCH-5.6
func TestSilentConnectionIsLeftBeforeTheNextPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var http2 http.Protocols
		http2.SetUnencryptedHTTP2(true)
		network := &lossyNetwork{accepted: make(chan net.Conn)}
		server := http.Server{Protocols: &http2, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("{}")) })}
		go func() { _ = server.Serve(network) }()
		defer server.Close()

		client, err := New(NewTransport(), forges.Server{API: "http://127.0.0.1"}, builds.Process{Now: time.Now}, Dialect{Limits: Limits{PerMinute: 800}})
		if err != nil {
			t.Fatal(err)
		}
		transport := client.httpClient.Transport.(*http.Transport)
		transport.Protocols, transport.DialContext, transport.Proxy = &http2, network.dial, nil
		defer transport.CloseIdleConnections()

		for poll, connections := range []int32{1, 1, 2} {
			if _, _, err := client.fetch(t.Context(), "user", ""); err != nil || network.dialed.Load() != connections {
				t.Fatalf("poll %d: %v, with %d connections", poll, err, network.dialed.Load())
			}
			network.deadUpTo.Store(int32(poll))
			time.Sleep(29 * time.Second) // on the fake clock
		}
	})
}

// Package delay makes a PostgreSQL server on this machine seem far away.
package delay

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"
	"time"
)

// Proxy is a port on loopback at which a server seems far away. It delays only the answers,
// by the whole round trip, because Go cannot sleep for half a millisecond.
type Proxy struct {
	net.Listener
	socket string
	trip   time.Duration
	Trips  atomic.Int64 // the writes of clients
	Bytes  atomic.Int64 // of the answers
	Locked atomic.Int64 // the answers after which a write transaction stayed open
}

// Start serves a Unix socket until ctx ends.
func Start(ctx context.Context, socket string, trip time.Duration) (*Proxy, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	p := &Proxy{Listener: listener, socket: socket, trip: trip}
	go func() {
		for client, err := p.Accept(); err == nil; client, err = p.Accept() {
			go p.serve(ctx, client)
		}
	}()
	return p, nil
}

func (p *Proxy) serve(ctx context.Context, client net.Conn) {
	defer client.Close()
	server, err := new(net.Dialer).DialContext(ctx, "unix", p.socket)
	if err != nil {
		return
	}

	type answer struct {
		data []byte
		due  time.Time
	}
	answers := make(chan answer, 256)
	var writes atomic.Bool // the last transaction is not read-only

	go func() {
		defer close(answers)
		readEach(server, func(data []byte) { answers <- answer{bytes.Clone(data), time.Now().Add(p.trip)} })
	}()

	go func() {
		defer server.Close()
		readEach(client, func(data []byte) {
			p.Trips.Add(1)
			if bytes.Contains(data, []byte("BEGIN")) {
				writes.Store(!bytes.Contains(data, []byte("READ ONLY")))
			}
			_, _ = server.Write(data)
		})
	}()

	for a := range answers {
		time.Sleep(time.Until(a.due)) // the distance
		const readyInTransaction = "Z\x00\x00\x00\x05T"
		if writes.Load() && bytes.HasSuffix(a.data, []byte(readyInTransaction)) {
			p.Locked.Add(1)
		}
		p.Bytes.Add(int64(len(a.data)))
		_, _ = client.Write(a.data)
	}
}

// readEach calls use with the result of each read, until the connection ends.
func readEach(conn net.Conn, use func([]byte)) {
	buffer := make([]byte, 1<<16)
	for n, err := conn.Read(buffer); err == nil; n, err = conn.Read(buffer) {
		use(buffer[:n])
	}
}

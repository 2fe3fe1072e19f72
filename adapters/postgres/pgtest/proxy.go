package pgtest

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
)

// Loss specifies which part of the next commit a [Proxy] drops before it closes the connection.
type Loss int

// The values of Loss.
const (
	Nothing Loss = iota
	Answer       // the server commits, but its response is lost
	Request      // the server never sees the commit
	Late         // the server sees the commit after [Proxy.Deliver]
)

// Proxy sits between a client and a server and simulates an unreliable network.
type Proxy struct {
	server *Server
	dir    string

	mu   sync.Mutex
	loss Loss
	late func() // sends the commit that is late
}

// Proxy starts a proxy that runs until the test ends.
func (s *Server) Proxy(t testing.TB) *Proxy {
	t.Helper()
	dir, err := os.MkdirTemp(socketRoot(), "pg") //nolint:usetesting // the name of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	p := &Proxy{server: s, dir: dir}
	listener, err := net.Listen("unix", filepath.Join(dir, fmt.Sprintf(".s.PGSQL.%d", serverPort)))
	if err != nil {
		t.Fatal(err)
	}

	var all sync.WaitGroup
	all.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			all.Go(func() { p.serve(client) })
		}
	})

	t.Cleanup(func() {
		_ = listener.Close()
		all.Wait()
		_ = os.RemoveAll(dir)
	})
	return p
}

// Address returns the address of an inbox through the proxy.
func (p *Proxy) Address(schema string) string {
	return (&Server{dir: p.dir}).Address(schema)
}

// Lose specifies what happens to the next commit.
func (p *Proxy) Lose(loss Loss) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.loss = loss
}

// Deliver sends the delayed commit and waits for the server's response.
func (p *Proxy) Deliver() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.late()
}

func (p *Proxy) next(data []byte) Loss {
	p.mu.Lock()
	defer p.mu.Unlock()
	// A procedure that commits may be a prepared statement, so only its argument with the lock's name shows it.
	callsProcedure := bytes.Contains(data, []byte("/inbox\x00")) || bytes.Contains(data, []byte("/enqueue \x00"))
	if !bytes.Contains(data, []byte("COMMIT\x00")) && !callsProcedure {
		return Nothing
	}
	loss := p.loss
	p.loss = Nothing
	return loss
}

func (p *Proxy) serve(client net.Conn) {
	defer client.Close()
	server, err := net.Dial("unix", filepath.Join(p.server.dir, fmt.Sprintf(".s.PGSQL.%d", serverPort)))
	if err != nil {
		return
	}

	var answers sync.WaitGroup
	var mute atomic.Bool
	answers.Go(func() {
		defer client.Close()
		for buffer := make([]byte, 1<<16); ; {
			n, err := server.Read(buffer)
			if err != nil {
				return
			}
			if !mute.Load() {
				_, _ = client.Write(buffer[:n])
			}
		}
	})
	defer answers.Wait()

	for buffer := make([]byte, 1<<16); ; {
		n, err := client.Read(buffer)
		if err != nil {
			_ = server.Close()
			return
		}
		switch p.next(buffer[:n]) {
		case Nothing:
			_, _ = server.Write(buffer[:n])
		case Request:
			_ = server.Close()
			return
		case Answer:
			mute.Store(true)
			send(server, buffer[:n])
			return
		case Late:
			_ = client.Close()
			p.mu.Lock()
			p.late = func() { send(server, buffer[:n]); answers.Wait() }
			p.mu.Unlock()
			return
		}
	}
}

// send sends a last request, and ends the connection in order, so that the server deals with
// it first.
func send(server net.Conn, request []byte) {
	_, _ = server.Write(append(bytes.Clone(request), 'X', 0, 0, 0, 4))
}

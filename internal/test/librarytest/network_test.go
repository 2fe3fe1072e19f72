package librarytest

import (
	"fmt"
	"io"
	"net"
	"net/url"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// badNetwork delays each answer by a millisecond. It can lose answers, cut all connections, and lead to
// another server.
type badNetwork struct {
	net.Listener
	socket        atomic.Pointer[string]
	clients       sync.Map
	answersToLose atomic.Int64 // each takes its connection with it
}

func newBadNetwork(t *testing.T, server *pgtest.Server) *badNetwork {
	n := &badNetwork{Listener: must(net.Listen("tcp", "127.0.0.1:0"))}
	n.leadTo(server)
	t.Cleanup(func() { _ = n.Close(); n.cut() })
	go func() {
		for client, err := n.Accept(); err == nil; client, err = n.Accept() {
			n.clients.Store(client, true)
			go n.serve(client)
		}
	}()
	return n
}

func (n *badNetwork) serve(client net.Conn) {
	defer client.Close()
	server, err := net.Dial("unix", *n.socket.Load())
	if err != nil {
		return
	}
	go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
	for answer := make([]byte, 32<<10); ; {
		size, err := server.Read(answer)
		if err != nil || n.answersToLose.Add(-1) >= 0 {
			return
		}
		time.Sleep(time.Millisecond) // the distance
		_, _ = client.Write(answer[:size])
	}
}

func (n *badNetwork) address(schema string) string {
	return fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable&schema=%s", pgtest.User, n.Addr(), schema)
}

// leadTo sets the server of new connections.
func (n *badNetwork) leadTo(server *pgtest.Server) {
	n.socket.Store(new(filepath.Join(must(url.Parse(server.Address("s"))).Query().Get("host"), ".s.PGSQL.5432")))
}

func (n *badNetwork) loseAnswers() { n.answersToLose.Store(40) }

func (n *badNetwork) cut() {
	for client := range n.clients.Range {
		n.clients.Delete(client)
		_ = client.(net.Conn).Close()
	}
}

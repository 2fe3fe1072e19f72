package postgres_test

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// lockSpy stands before a server. Whenever that waits for its client inside a transaction, the spy asks
// whether the inbox's lock is held meanwhile.
type lockSpy struct {
	address     string
	lockedTrips atomic.Int64
}

func newLockSpy(t *testing.T, p place) *lockSpy {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	spy := &lockSpy{address: fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable&schema=%s", pgtest.User, listener.Addr(), p.schema)}
	socket := filepath.Join(socketFolder(t, p.server), map[bool]string{false: ".s.PGSQL.5432", true: ".s.PGSQL.6432"}[p.pooled])
	var mu sync.Mutex
	conn := connectTo(t, p)
	inspect := func() {
		mu.Lock()
		defer mu.Unlock()
		var locks int64
		err := conn.QueryRow(context.Background(), `SELECT count(*) FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE locktype = 'advisory' AND objid = hashtext($1)::oid AND granted AND state = 'idle in transaction'`, p.schema+"/inbox").Scan(&locks)
		if spy.lockedTrips.Add(locks); err != nil {
			t.Error(err)
		}
	}
	var all sync.WaitGroup
	all.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			all.Go(func() { relay(client, socket, inspect) })
		}
	})
	t.Cleanup(func() { _ = listener.Close(); all.Wait() })
	return spy
}

// relay calls inspect before it passes on the message that the server is ready inside a transaction.
func relay(client net.Conn, socket string, inspect func()) {
	defer client.Close()
	server, err := net.Dial("unix", socket)
	if err != nil {
		return
	}
	go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
	for answers := bufio.NewReader(server); ; {
		head, err := answers.Peek(5)
		if err != nil {
			return
		}
		message := make([]byte, 1+binary.BigEndian.Uint32(head[1:]))
		if _, err := io.ReadFull(answers, message); err != nil {
			return
		}
		if message[0] == 'Z' && message[5] == 'T' {
			inspect()
		}
		_, _ = client.Write(message)
	}
}

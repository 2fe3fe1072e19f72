package httpsend

import (
	"net"
	"testing"
)

// If the first write sends no byte, the request is unsent. While it runs, it may have sent
// one.
// Rules: OUT-15.10
func TestRequestIsUnsentOnlyIfNoByteWasWritten(t *testing.T) {
	near, far := net.Pipe()
	near.Close()
	conn := &trackedConn{Conn: near}
	if _, err := conn.Write([]byte("x")); err == nil || conn.maybeSent.Load() {
		t.Errorf("a write to a closed connection: %v, used %v", err, conn.maybeSent.Load())
	}
	far.Close()

	near, far = net.Pipe()
	conn = &trackedConn{Conn: near}
	wrote := make(chan error, 1)
	go func() {
		_, err := conn.Write([]byte("xy"))
		wrote <- err
	}()
	if _, err := far.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	if !conn.maybeSent.Load() {
		t.Error("no byte is said to have been sent during a write")
	}
	far.Close()
	if err := <-wrote; err == nil || !conn.maybeSent.Load() {
		t.Errorf("after a part of the bytes: %v, used %v", err, conn.maybeSent.Load())
	}
}

package httpsend

import (
	"bytes"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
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
	if err := <-wrote; err != nil || !conn.maybeSent.Load() {
		t.Errorf("after a part of the bytes: %v, used %v", err, conn.maybeSent.Load())
	}
}

// postLongBody posts more than the sockets' buffers hold, so that the server can hang up during the write.
func postLongBody(t *testing.T, server *httptest.Server) (status int, err error) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL, bytes.NewReader(make([]byte, 16<<20)))
	if err != nil {
		t.Fatal(err)
	}
	dialer := Dialer{Timeout: time.Minute}
	if server.TLS != nil {
		dialer.TLS = &tls.Config{RootCAs: server.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, MinVersion: tls.VersionTLS12}
	}

	response, err := dialer.Do(request, func() error { return nil })
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	return response.StatusCode, nil
}

// hangUpAfter returns a handler that writes answer and closes the connection, without reading the body.
func hangUpAfter(t *testing.T, answer string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		defer conn.Close()
		if _, err := conn.Write([]byte(answer)); err != nil {
			t.Error(err)
		}
	}
}

// Rules: OUT-15.10
func TestAStatusCountsThatComesBeforeTheWholeBodyWasSent(t *testing.T) {
	for name, start := range map[string]func(http.Handler) *httptest.Server{"http": httptest.NewServer, "https": httptest.NewTLSServer} {
		t.Run(name, func(t *testing.T) {
			server := start(hangUpAfter(t, "HTTP/1.1 429 Too Many Requests\r\nContent-Length: 0\r\n\r\n"))
			defer server.Close()
			for range 20 { // the answer races with the failure of the write
				if status, err := postLongBody(t, server); err != nil || status != http.StatusTooManyRequests {
					t.Fatalf("got status %d and the error %v, want 429", status, err)
				}
			}
		})
	}
}

// Rules: OUT-15.10
func TestARequestThatIsCutOffWithoutAStatusMayHaveArrived(t *testing.T) {
	server := httptest.NewServer(hangUpAfter(t, ""))
	defer server.Close()
	status, err := postLongBody(t, server)
	if _, isUnsent := errors.AsType[*UnsentError](err); err == nil || isUnsent {
		t.Errorf("got status %d and the error %#v, want an unknown outcome", status, err)
	}
}

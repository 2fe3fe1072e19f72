package loopback

import (
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: SEC-1.1
func TestListenRefusesOtherThanLoopbackAddresses(t *testing.T) {
	for _, address := range []string{"0.0.0.0:0", ":0", "[::]:0", "example.org:80", "192.168.1.2:0", "127.0.0.1", ""} {
		if l, err := Listen(t.Context(), address); domain.CodeOf(err) != domain.Invalid {
			t.Errorf("%q: %v, %v", address, l, err)
		}
	}
	for _, address := range []string{"127.0.0.1:0", "localhost:0"} {
		l, err := Listen(t.Context(), address)
		if err != nil {
			t.Fatal(err)
		}
		if !l.Addr().(*net.TCPAddr).IP.IsLoopback() {
			t.Error(l.Addr())
		}
		_ = l.Close()
	}
}

// Rules: SEC-2.1
func TestOnlyLoopbackHostsAreAnswered(t *testing.T) {
	for host, want := range map[string]bool{
		"127.0.0.1": true, "127.0.0.1:7717": true, "localhost:1": true, "localhost": true, "[::1]:80": true, "[::1]": true,
		"": false, "evil.example": false, "evil.example:7717": false, "127.0.0.1.evil.example:7717": false, "localhost.evil.example": false,
		"127.0.0.1:80:80": false, "127.0.0.2:80": false, "0.0.0.0:80": false, "::1:80": false,
	} {
		if got := IsLocalHost(host); got != want {
			t.Errorf("%q: %v", host, got)
		}
	}
}

// Thousands of connections that send nothing keep nobody out.
// Rules: SEC-1.2
func TestSilentConnectionsKeepNobodyOut(t *testing.T) {
	short.Skip(t)
	l, err := Listen(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- Serve(ctx, l, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "here") }))
	}()
	for range 3000 {
		conn, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
	}
	client := http.Client{Timeout: 4 * time.Second} // less than the time for a header
	answer, err := client.Get("http://" + l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(answer.Body)
	_ = answer.Body.Close()
	if err != nil || string(text) != "here" {
		t.Errorf("%q, %v", text, err)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

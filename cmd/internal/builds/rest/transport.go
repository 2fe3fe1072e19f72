package rest

import (
	"net/http"
	"time"
)

// A connection that has been silent for pingAfter is sent a ping, and is closed unless the reply
// arrives within pingTimeout.
const (
	pingAfter   = 15 * time.Second
	pingTimeout = 10 * time.Second
)

// NewTransport returns the default transport with health checks for its connections. Without them,
// HTTP/2 keeps using a connection that a suspend or a VPN has broken, until the system drops it a
// quarter of an hour later (WATCH-5.6).
func NewTransport() *http.Transport {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment}
	if standard, ok := http.DefaultTransport.(*http.Transport); ok {
		transport = standard.Clone()
	}
	transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTimeout}
	return transport
}

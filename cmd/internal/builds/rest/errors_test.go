package rest

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/internal/domain/forges"
)

// Rules: WATCH-5.9
func TestUntrustedCertificateGetsARemedyAndNoToken(t *testing.T) {
	private := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request has arrived") }))
	defer private.Close()
	server := forges.Servers{"git.test": {API: private.URL}}.Server("git.test")
	_, err := Account(t.Context(), server, builds.Process{Now: time.Now, Getenv: func(string) string { return "made-up" }})
	if err == nil || !strings.Contains(err.Error(), "SSL_CERT_FILE") {
		t.Errorf("the error is %v", err)
	}
}

// Rules: WATCH-5.9
func TestTrustingAnAuthorityIsAdvisedOnlyIfItHelps(t *testing.T) {
	private := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request has arrived") }))
	defer private.Close()
	server := forges.Servers{"git.test": {API: private.URL}}.Server("git.test")
	process := builds.Process{Now: time.Now, Getenv: func(string) string { return "made-up" }}
	roots := x509.NewCertPool()
	roots.AddCert(private.Certificate())
	for says, config := range map[string]*tls.Config{
		"check this machine's clock": {RootCAs: roots, Time: func() time.Time { return private.Certificate().NotAfter.Add(time.Hour) }},
		"another name than git.test": {RootCAs: roots, ServerName: "git.test"},
	} {
		client, err := New(&http.Transport{TLSClientConfig: config}, server, process, Dialect{Limits: Limits{PerMinute: 60, SharePercent: 100}})
		if err != nil {
			t.Fatal(err)
		}
		client.BeginRound(nil)
		if _, err = client.User(t.Context()); err == nil || !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "authority") {
			t.Errorf("the error is %v, want %q", err, says)
		}
	}
}

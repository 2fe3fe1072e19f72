package rest

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/domain/forges"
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

// Rules: WATCH-5.9
func TestServersReasonLacksThePathOfItsAddress(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"message":"no route for %s"}`, r.URL.Path)
	}))
	defer proxy.Close()
	process := builds.Process{Now: time.Now, Getenv: func(string) string { return "made-up" }}

	for path, want := range map[string]string{
		"/s3cret-k3y/api/v3": `says: "no route for /…/user"`,
		"/api/v3":            `says: "no route for /api/v3/user"`,
		"/s3cret-k3y/%zz":    "has no valid address",
	} {
		server := forges.Servers{"git.test": {API: proxy.URL + path}}.Server("git.test")
		_, err := Account(t.Context(), server, process)
		if err == nil {
			t.Fatalf("%s gives no error", path)
		}
		if got := forges.TextForPerson(err); !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
			t.Errorf("%s gives %q, want %q and no secret", path, got, want)
		}
	}
}

package rest

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/builds"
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

package deliveropencode

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/httpsend"
)

// These limits apply to each request.
const (
	dialTimeout  = 10 * time.Second // with the TLS handshake
	maxBodyBytes = 4 << 20          // enough for a message with the longest text, escaped, and what plugins add to it
)

// defaultUser is the user name that the server expects by default.
const defaultUser = "opencode"

// Options configures New and NewVerifier. The zero value is for a server without a password.
type Options struct {
	// Login returns the credentials, and is called before each request. The user name defaults to "opencode". If Login
	// is nil or returns an empty password, no authentication is used. If it returns an error, which must not contain
	// the password, the request is not sent.
	Login func() (user, password string, err error)
}

// client sends requests to one opencode server.
type client struct {
	address string
	base    *url.URL // address, parsed
	login   func() (string, string, error)
	dialer  httpsend.Dialer
}

func newClient(text string, options Options) (client, error) {
	address, err := parseServerAddress(text)
	if err != nil {
		return client{}, err
	}
	base, err := url.Parse(address)
	dialer := httpsend.Dialer{TLS: &tls.Config{MinVersion: tls.VersionTLS12}, Timeout: dialTimeout}
	return client{address: address, base: base, login: options.Login, dialer: dialer}, err
}

// response is an HTTP response whose body has been read.
type response struct {
	httpsend.Response
	body []byte // up to maxBodyBytes, or until the connection broke

	secrets []string // the request's credentials, which the server may have echoed
	base    *url.URL // the server's address, whose path may be a secret too
}

// do sends one request, and returns its response within timeout. It calls checkLease right before
// the first byte. If nothing was sent, the error is an *httpsend.UnsentError.
func (c client) do(ctx context.Context, method, path string, body []byte, timeout time.Duration, checkLease func() error) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, secrets, err := c.newRequest(ctx, method, path, body)
	if err != nil {
		return response{}, &httpsend.UnsentError{Err: err}
	}
	raw, err := c.dialer.Do(request, checkLease)
	if _, unsent := errors.AsType[*httpsend.UnsentError](err); unsent {
		return response{}, err
	}
	if err != nil {
		return response{}, redactSecrets(fmt.Errorf("opencode gave no answer: %w", err), secrets)
	}
	defer raw.Body.Close()
	content, _ := io.ReadAll(io.LimitReader(raw.Body, maxBodyBytes)) // an incomplete body fails when it is parsed
	return response{Response: raw, body: content, secrets: secrets, base: c.base}, nil
}

// newRequest builds a request. It also returns the secrets in it, which no error may show.
func (c client) newRequest(ctx context.Context, method, path string, body []byte) (*http.Request, []string, error) {
	var content io.Reader
	if body != nil {
		content = io.NopCloser(bytes.NewReader(body)) // cannot be rewound, so the transport cannot repeat it
	}
	request, err := http.NewRequestWithContext(ctx, method, c.address+path, content)
	if err != nil {
		return nil, nil, err
	}

	request.Header.Set("User-Agent", "tundish")
	request.Header.Set("Accept", "application/json")
	if body != nil {
		request.ContentLength = int64(len(body))
		request.Header.Set("Content-Type", "application/json")
	}

	if c.login == nil {
		return request, nil, nil
	}
	user, password, err := c.login()
	if err != nil {
		return nil, nil, fmt.Errorf("the password of opencode cannot be read: %w", err)
	}
	if password == "" {
		return request, nil, nil
	}

	if user == "" {
		user = defaultUser
	}
	request.SetBasicAuth(user, password)
	return request, []string{password, base64.StdEncoding.EncodeToString([]byte(user + ":" + password))}, nil
}

// redactSecrets replaces an error whose text contains a secret, in case the server has echoed one.
func redactSecrets(err error, secrets []string) error {
	if containsSecret(err.Error(), secrets) {
		return errors.New("opencode gave no answer that can be shown")
	}
	return err
}

func containsSecret(text string, secrets []string) bool {
	return slices.ContainsFunc(secrets, func(secret string) bool { return strings.Contains(text, secret) })
}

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
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/httpsend"
)

// Limits of a request.
const (
	dialTimeout  = 10 * time.Second // with the TLS handshake
	maxBodyBytes = 4 << 20          // a message with the longest text, escaped, and additions of plugins
)

// defaultUser is the user name that the server expects by default.
const defaultUser = "opencode"

// Options are options of New and NewVerifier. The zero value is for a server without a
// password.
type Options struct {
	// Login returns the user, "opencode" if empty, and the password, or an empty one
	// for none. It is called before each request. Nil means no password. After an
	// error, the request is not sent. The error must not contain the password.
	Login func() (user, password string, err error)
}

// client sends requests to a server.
type client struct {
	address string
	login   func() (string, string, error)
	dialer  httpsend.Dialer
}

func newClient(text string, options Options) (client, error) {
	address, err := parseServerAddress(text)
	dialer := httpsend.Dialer{TLS: &tls.Config{MinVersion: tls.VersionTLS12}, Timeout: dialTimeout}
	return client{address: address, login: options.Login, dialer: dialer}, err
}

// response is an answer of the server.
type response struct {
	status int
	header http.Header
	body   []byte // up to maxBodyBytes, or until the connection broke

	secrets []string // the server may have sent them back
}

// do sends one request and returns its answer within limit. It calls held right before
// the first byte.
func (s client) do(ctx context.Context, method, path string, body []byte, timeout time.Duration, checkLease func() error) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, secrets, err := s.newRequest(ctx, method, path, body)
	if err != nil {
		return response{}, &httpsend.UnsentError{Err: err}
	}
	raw, err := s.dialer.Do(request, checkLease)
	if _, unsent := errors.AsType[*httpsend.UnsentError](err); unsent {
		return response{}, err
	}
	if err != nil {
		return response{}, redactSecrets(fmt.Errorf("opencode gave no answer: %w", err), secrets)
	}
	defer raw.Body.Close()
	content, _ := io.ReadAll(io.LimitReader(raw.Body, maxBodyBytes)) // an incomplete body fails when it is parsed
	return response{raw.StatusCode, raw.Header, content, secrets}, nil
}

// newRequest returns the request, and the secrets in it.
func (s client) newRequest(ctx context.Context, method, path string, body []byte) (*http.Request, []string, error) {
	var content io.Reader
	if body != nil {
		content = io.NopCloser(bytes.NewReader(body)) // it cannot be read a second time
	}
	request, err := http.NewRequestWithContext(ctx, method, s.address+path, content)
	if err != nil {
		return nil, nil, err
	}
	request.Header.Set("User-Agent", "tundish")
	request.Header.Set("Accept", "application/json")
	if body != nil {
		request.ContentLength = int64(len(body))
		request.Header.Set("Content-Type", "application/json")
	}
	if s.login == nil {
		return request, nil, nil
	}
	user, password, err := s.login()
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

// redactSecrets removes secrets from an error. The server may have sent them back.
func redactSecrets(err error, secrets []string) error {
	if containsSecret(err.Error(), secrets) {
		return errors.New("opencode gave no answer that can be shown")
	}
	return err
}

func containsSecret(text string, secrets []string) bool {
	return slices.ContainsFunc(secrets, func(secret string) bool { return strings.Contains(text, secret) })
}

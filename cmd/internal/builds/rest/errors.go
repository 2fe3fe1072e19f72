package rest

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/domain"
)

// The errors in this file end up in mail to agents, so their texts never quote the body of a response.

// statusError is an unexpected HTTP status code.
type statusError int

func (e statusError) Error() string {
	return strings.TrimSpace(fmt.Sprintf("%d %s", int(e), http.StatusText(int(e))))
}

// HasStatus reports whether a request has failed with one of some HTTP status codes.
func HasStatus(err error, codes ...int) bool {
	status, ok := errors.AsType[statusError](err)
	return ok && slices.Contains(codes, int(status))
}

// IgnoreUnavailable returns nil for a 403 or 404, which mean that the token may not read something
// or that the server lacks it. It returns any other error unchanged.
func IgnoreUnavailable(err error) error {
	if HasStatus(err, http.StatusForbidden, http.StatusNotFound) {
		return nil
	}
	return err
}

// unexpectedStatusError returns the error, with a remedy, for a response whose status was not
// expected. After a 401, all further requests of the round fail too.
func (c *Client) unexpectedStatusError(path string, resp *http.Response) error {
	e := &domain.Error{Code: domain.Denied, Text: c.Server.Name + " refuses " + withoutQuery(path), Err: statusError(resp.StatusCode)}
	switch status := resp.StatusCode; {
	case status == http.StatusUnauthorized:
		e.Text, e.Remedy = c.Server.Name+" refuses the token", c.token.Renewal(c.Server)
		c.loginErr = builds.LoginError{Cause: builds.LoginRefused, Err: e}
		return c.loginErr
	case status == http.StatusForbidden && resp.Header.Get(c.dialect.SingleSignOnHeader) != "":
		e.Remedy = "authorize the token for the organization's single sign-on (SSO), or run: " + c.Fill(c.Server.LoginCommand)
	case status == http.StatusForbidden, status == http.StatusNotFound:
		e.Remedy = "check the repository's name, and that " + c.account() + " may " + c.dialect.Rights + c.switchAccountHint()
	case status >= http.StatusInternalServerError:
		e.Code, e.Text, e.Remedy = domain.IO, c.Server.Name+" fails at "+withoutQuery(path), "try again later"
	default:
		e.Code, e.Text, e.Remedy = domain.IO, c.Server.Name+" gives an unexpected answer for "+withoutQuery(path), networkRemedy
	}
	return e
}

// reasonIn returns the server's own reason in the body of a refusal, or "" if it is not JSON, as from a proxy.
func reasonIn(body io.Reader) string {
	var refusal struct {
		Message, Error string
		Description    string `json:"error_description"`
	}
	_ = json.NewDecoder(body).Decode(&refusal) // a field of another type stays empty
	return cmp.Or(refusal.Description, refusal.Message, refusal.Error)
}

// account names the account that makes the requests, since a tool can have several for one server.
func (c *Client) account() string {
	if c.user == nil || *c.user == "" {
		return "the token"
	}
	return "the account " + domain.Truncate(domain.Escape(*c.user), 60)
}

func (c *Client) switchAccountHint() string {
	switch {
	case c.token.Variable != "":
		return "; for another account, change or unset " + c.token.Variable
	case c.token.File == "" && c.dialect.SwitchCommand != "":
		return "; for another account, run: " + c.Fill(c.dialect.SwitchCommand)
	}
	return ""
}

const networkRemedy = "check the network, the proxy (HTTPS_PROXY), and watch.hosts in the configuration"

// BadResponseError returns the error for a response that cannot be used. why completes a sentence
// about the response, as in "was cut off".
func (c *Client) BadResponseError(path, why string) error {
	return &domain.Error{
		Code:   domain.IO,
		Text:   fmt.Sprintf("the answer of %s for %s %s", c.Server.Name, withoutQuery(path), why),
		Remedy: networkRemedy,
	}
}

// noResponseError returns the error for a request that got no response. It omits addresses and
// ports, so that the text stays the same from one attempt to the next.
func (c *Client) noResponseError(err error) error {
	if e, ok := errors.AsType[x509.CertificateInvalidError](err); ok && e.Reason == x509.Expired { // its text has the current time
		return &domain.Error{
			Code: domain.IO, Text: "the certificate of " + c.Server.Name + " has expired, or is not valid yet",
			Remedy: "check this machine's clock, or have the certificate renewed",
		}
	}
	if e, ok := errors.AsType[x509.HostnameError](err); ok {
		return &domain.Error{
			Code: domain.IO, Text: "the certificate of " + c.Server.Name + " is for another name than " + e.Host, Remedy: networkRemedy,
		}
	}
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return &domain.Error{
			Code: domain.IO, Text: "the certificate of " + c.Server.Name + " is not trusted: " + domain.Truncate(e.Err.Error(), 200),
			Remedy: "tundish always checks it, and does not use the certificate settings of " + c.Server.Tool +
				"; add a private authority to the system's trust store, or on Linux start your agents with its file in SSL_CERT_FILE",
		}
	}

	if e, ok := errors.AsType[*net.DNSError](err); ok {
		err = errors.New("the name " + e.Name + " cannot be resolved")
	} else if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("nothing came within %v", requestTimeout)
	} else if e, ok := errors.AsType[*net.OpError](err); ok {
		err = e.Err
	} else if e, ok := errors.AsType[*url.Error](err); ok {
		err = e.Err
	}
	return &domain.Error{
		Code:   domain.IO,
		Text:   c.Server.Name + " does not answer: " + domain.Truncate(c.Redact(err.Error()), 200),
		Remedy: networkRemedy,
	}
}

func (c *Client) rateLimitError() error {
	return &domain.Error{
		Code: domain.Busy, Text: "the rate limit of " + c.Server.Name + " is reached",
		Remedy: "tundish asks again after " + time.Unix(c.memory.Limit.Until, 0).UTC().Format(time.RFC3339),
	}
}

func withoutQuery(path string) string {
	path, _, _ = strings.Cut(path, "?")
	return path
}

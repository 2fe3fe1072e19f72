package rest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/redact"
)

// fetch returns the header and the body for a path. The body is nil if etag still matches.
func (c *Client) fetch(ctx context.Context, path, etag string) (http.Header, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	resp, err := c.send(ctx, path, etag)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusNotModified && etag != "" {
		return resp.Header, nil, nil
	}
	if resp.StatusCode != http.StatusOK {
		reason := redact.Echoes(c.Redact(reasonIn(resp.Body)), c.apiURL)
		return nil, nil, forges.WithWords(c.unexpectedStatusError(path, resp), c.Server.Name, reason)
	}

	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes+1))
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, nil, c.BadResponseError(path, fmt.Sprintf("did not end within %v", requestTimeout))
	case err != nil:
		return nil, nil, c.BadResponseError(path, "was cut off")
	case len(body) > maxResponseBytes:
		return nil, nil, c.BadResponseError(path, fmt.Sprintf("is longer than %d MiB", maxResponseBytes>>20))
	}
	return resp.Header, []byte(c.Redact(string(body))), nil
}

// ready returns an error if no request may be sent now. Otherwise it makes sure that the client has
// a recent token.
func (c *Client) ready(ctx context.Context) error {
	if err := cmp.Or(c.roundErr, c.loginErr); err != nil {
		return err
	}
	if c.memory.Limit.isActive(c.Now()) {
		return c.rateLimitError()
	}
	if c.token.Value == "" || !c.IsRecent(c.token.foundAt, tokenMaxAge) {
		c.token, c.loginErr = c.findToken(ctx)
	}
	return c.loginErr
}

// send makes a GET request. After a 401, it tries again if the token has changed. The only redirect
// that it follows is that of a renamed repository, which stays within the API (WATCH-3).
func (c *Client) send(ctx context.Context, path, etag string) (*http.Response, error) {
	for hops := 0; ; hops++ {
		if err := c.pace.wait(ctx, c.dialect.Limits.PerMinute); err != nil {
			return nil, err
		}
		req, err := c.newRequest(ctx, path, etag)
		if err != nil {
			return nil, err
		}
		resp, err := c.httpClient.Do(req)
		if err != nil {
			return nil, c.noteSilence(err)
		}
		c.mayBeDown = false

		var failure []byte
		if resp.StatusCode != http.StatusOK {
			failure, _ = io.ReadAll(io.LimitReader(resp.Body, 64<<10)) // the status matters most
			_ = resp.Body.Close()
			resp.Body = io.NopCloser(bytes.NewReader(failure))
		}
		c.memory.Budget.charge(c.dialect.Limits, resp, c.Now())
		if c.memory.Limit.observe(c.dialect.Limits, resp, failure, c.Now()) {
			_ = resp.Body.Close()
			return nil, c.rateLimitError()
		}

		if hops == maxRedirects {
			return resp, nil
		}
		if newPath, isRenamed := c.renamedPath(req.URL, resp); isRenamed {
			// The pages above the path include the repository's own, so the next poll learns the new name.
			maps.DeleteFunc(c.memory.Pages, func(cached string, _ Page) bool { return strings.HasPrefix(path, cached+"/") || cached == path })
			path = newPath
		} else if resp.StatusCode != http.StatusUnauthorized {
			return resp, nil
		} else if hasNewToken := c.renewToken(ctx); !hasNewToken {
			return resp, nil
		}
		if err := c.ready(ctx); err != nil {
			return nil, err
		}
	}
}

// noteSilence returns the error for a request without a response. After two in a row, the server is taken to be down
// for the rest of the round, because each further one could take until its time-out.
func (c *Client) noteSilence(cause error) error {
	err := c.noResponseError(cause)
	if c.mayBeDown {
		c.roundErr = err
	}
	c.mayBeDown, c.user = true, nil // asking for the user again keeps two silent branches from looking like that
	return err
}

// newRequest returns an authorized GET request for an API path. It rejects a path with "..", which
// a forged repository or branch name could introduce.
func (c *Client) newRequest(ctx context.Context, path, etag string) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.api+path, nil)
	if err != nil || strings.Contains(req.URL.Path+"/", "/../") {
		return nil, &domain.Error{
			Code:   domain.Denied,
			Text:   fmt.Sprintf("%q is not a valid path in %s's API", withoutQuery(path), c.Server.Title),
			Remedy: "check the address of the remote",
		}
	}
	for name, value := range c.dialect.Headers {
		req.Header.Set(name, value)
	}
	req.Header.Set("Authorization", "Bearer "+c.token.Value)
	req.Header.Set("User-Agent", "tundish/"+c.Version)
	if etag != "" {
		req.Header.Set("If-None-Match", etag)
	}
	return req, nil
}

// renamedPath returns the API path to which a response redirects with 301, or with 307 as for a renamed
// owner. ok is false for any other response, and for a target that is not a repository of this API.
func (c *Client) renamedPath(from *url.URL, resp *http.Response) (path string, ok bool) {
	if resp.StatusCode != http.StatusMovedPermanently && resp.StatusCode != http.StatusTemporaryRedirect {
		return "", false
	}
	to, err := from.Parse(resp.Header.Get("Location"))
	if err != nil {
		return "", false
	}
	path, ok = strings.CutPrefix(to.String(), c.api)
	return path, ok && slices.ContainsFunc(c.dialect.RepositoryPaths, func(start string) bool { return strings.HasPrefix(path, start) })
}

package rest

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/loopback"
)

const (
	logTimeout  = 30 * time.Second // for all logs of one mail
	maxLogBytes = 512 << 20
)

// Logs reads the logs of the failed jobs of one poll, within one time limit (WATCH-7.1).
type Logs struct {
	Client *Client
	// AreOld says that a missing log will not appear, as for a commit of the base branch.
	AreOld bool

	deadline time.Time         // set when the first log is read
	excerpts map[string]string // the last excerpt that was read, by path
}

// Excerpt downloads the log at an API path, and returns what excerpt makes of it. If the log cannot be read,
// it says so in a note that calls the job by a name, and returns "".
func (l *Logs) Excerpt(ctx context.Context, path, name string, excerpt func(io.Reader) (string, error)) string {
	if l.deadline.IsZero() {
		l.deadline, l.excerpts = time.Now().Add(logTimeout), map[string]string{}
	}
	text, err := l.read(ctx, path, excerpt)
	// A log can appear a moment after its job has ended.
	for _, wait := range []time.Duration{2 * time.Second, 8 * time.Second} {
		mayAppear := !l.AreOld && HasStatus(err, http.StatusNotFound)
		if !mayAppear || time.Until(l.deadline) <= wait || sleep(ctx, wait) != nil {
			break
		}
		text, err = l.read(ctx, path, excerpt)
	}

	l.Client.witnessStatus(path, err)
	if err == nil && text != "" {
		l.excerpts[path] = l.Client.Redact(text)
	}
	if text, wasRead := l.excerpts[path]; wasRead || err == nil || ctx.Err() != nil { // it may be from an earlier call with another limit
		return text
	}

	why := "cannot be read" // the error may quote the log's address, which is a secret
	if status, ok := errors.AsType[statusError](err); ok {
		why += ": " + status.Error()
	} else if errors.Is(err, context.DeadlineExceeded) || errors.As(err, new(*http.MaxBytesError)) {
		why = "is too long or too slow"
	}
	l.Client.Note("the log of %s %s; the mail comes without it", name, why)
	return ""
}

func (l *Logs) read(ctx context.Context, path string, excerpt func(io.Reader) (string, error)) (string, error) {
	ctx, cancel := context.WithDeadline(ctx, l.deadline)
	defer cancel()
	if err := l.Client.ready(ctx); err != nil {
		return "", err
	}
	log, err := l.Client.openLog(ctx, path)
	if err != nil {
		return "", err
	}
	defer log.Close()
	return excerpt(http.MaxBytesReader(nil, log, maxLogBytes))
}

// openLog requests a log, and follows the redirects to the server that stores it. It does not send
// the token there (WATCH-3).
func (c *Client) openLog(ctx context.Context, path string) (io.ReadCloser, error) {
	from, err := url.Parse(c.api + path)
	if err != nil {
		return nil, err
	}
	resp, err := c.send(ctx, path, "")
	if err != nil {
		return nil, err
	}

	for hops := 0; resp.StatusCode != http.StatusOK; hops++ {
		_ = resp.Body.Close()
		to, err := from.Parse(resp.Header.Get("Location"))
		isRedirect := resp.StatusCode/100 == 3 && err == nil
		if !isRedirect || hops == maxRedirects || !isSafeRedirect(from, to) {
			return nil, statusError(resp.StatusCode)
		}

		req, err := http.NewRequestWithContext(ctx, http.MethodGet, to.String(), nil)
		if err != nil {
			return nil, err
		}
		if resp, err = c.httpClient.Do(req); err != nil {
			return nil, err
		}
		from = to
	}
	return resp.Body, nil
}

// isSafeRedirect reports whether a redirect uses HTTPS, or stays on this machine.
func isSafeRedirect(from, to *url.URL) bool {
	staysLocal := loopback.IsLocalHost(from.Host) && loopback.IsLocalHost(to.Host)
	return to.Scheme == "https" || staysLocal
}

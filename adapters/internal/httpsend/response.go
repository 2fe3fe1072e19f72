// Package httpsend sends an HTTP request at most once (send.go), and derives the outcome of a
// delivery from the response (response.go). All deliverers that use HTTP share it (OUT-15).
package httpsend

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// slowestRefusal is how long a 503 without Retry-After may take and still prove that the request was not
// processed. A proxy needs a few seconds to find that its server is down. A later 503 is usually the proxy's
// timeout, and the server may still be working on the request (OUT-15.9).
const slowestRefusal = 10 * time.Second

// Response is the response to a request of [Dialer.Do].
type Response struct {
	*http.Response
	Delay time.Duration // from the first byte of the request to the end of the response's header
}

// MarkByStatus returns nil for a status of 2xx. Otherwise it returns err, which describes the
// response, marked as transient, pointless or ambiguous according to the status. A status that does
// not rule out a delivery, such as 408, 500 or a late 503, is ambiguous. A 4xx status with no special
// meaning leaves err unmarked, which means "not delivered".
func (r Response) MarkByStatus(err error, now time.Time) error {
	status, retryAfter := r.StatusCode, r.Header.Get("Retry-After")
	mayBeProxyTimeout := status == http.StatusServiceUnavailable && retryAfter == "" && r.Delay > slowestRefusal

	switch {
	case status >= 200 && status <= 299:
		return nil
	case status >= 300 && status <= 399:
		return outbox.Pointless(err)
	case status == http.StatusRequestTimeout:
		return outbox.Ambiguous(err)
	case mayBeProxyTimeout:
		return outbox.Ambiguous(fmt.Errorf("after %s, %w", r.Delay.Round(100*time.Millisecond), err))
	case status == http.StatusTooEarly, status == http.StatusTooManyRequests, status == http.StatusServiceUnavailable:
		if after := ParseRetryAfter(retryAfter, now); after > 0 {
			err = &outbox.RetryAfterError{Err: err, After: after}
		}
		return outbox.Transient(err)
	case isPermanentRefusal(status):
		return outbox.Pointless(err)
	case status >= 400 && status <= 499:
		return err
	}
	return outbox.Ambiguous(err)
}

// isPermanentRefusal reports whether a repeated request would get the same status.
func isPermanentRefusal(status int) bool {
	switch status {
	case http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound,
		http.StatusMethodNotAllowed, http.StatusGone, http.StatusRequestEntityTooLarge,
		http.StatusUnsupportedMediaType, http.StatusUnprocessableEntity:
		return true
	}
	return false
}

// ParseRetryAfter returns the pause in a Retry-After header, which holds seconds or a date. The
// pause is at most outbox.MaxRetryAfter. It is 0 for an invalid value or a date in the past.
func ParseRetryAfter(value string, now time.Time) time.Duration {
	value = strings.TrimSpace(value)
	seconds, err := strconv.ParseUint(value, 10, 63)
	switch {
	case errors.Is(err, strconv.ErrRange):
		return outbox.MaxRetryAfter
	case err == nil:
		return time.Duration(min(seconds, uint64(outbox.MaxRetryAfter/time.Second))) * time.Second
	}
	date, err := http.ParseTime(value)
	if err != nil {
		return 0
	}
	return max(0, min(date.Sub(now), outbox.MaxRetryAfter))
}

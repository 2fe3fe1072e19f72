// Package httpsend sends an HTTP request at most once (send.go), and derives the outcome of a
// delivery from the response (response.go). All deliverers that use HTTP share it (OUT-15).
package httpsend

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// MarkByStatus returns nil for a status of 2xx. Otherwise it returns err, which describes the
// response, marked as transient, pointless or ambiguous according to the status. A status that does
// not rule out a delivery, such as 408 or 500, is ambiguous. A 4xx status with no special meaning
// leaves err unmarked, which means "not delivered". RetryAfter is the value of the Retry-After
// header.
func MarkByStatus(err error, status int, retryAfter string, now time.Time) error {
	switch {
	case status >= 200 && status <= 299:
		return nil
	case status >= 300 && status <= 399:
		return outbox.Pointless(err)
	case status == http.StatusRequestTimeout:
		return outbox.Ambiguous(err)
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

package github

import (
	"errors"
	"net/http"
)

// noTokenError marks an error that says why there is no token to send.
type noTokenError struct{ error }

func (e noTokenError) Unwrap() error { return e.error }

// IsLoginMissing reports whether a poll has failed because the user has no usable token.
func IsLoginMissing(err error) bool {
	_, ok := errors.AsType[noTokenError](err)
	return ok
}

// IsLoginRefused reports whether a poll has failed because the server rejects the token itself, and
// not only its access to one repository.
func IsLoginRefused(err error) bool { return hasStatus(err, http.StatusUnauthorized) }

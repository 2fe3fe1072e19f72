package github

import (
	"errors"
	"net/http"
)

// noToken marks an error that says why there is no token to send.
type noToken struct{ error }

func (e noToken) Unwrap() error { return e.error }

// IsLoginMissing reports whether a poll has failed because the user has no usable token.
func IsLoginMissing(err error) bool {
	_, ok := errors.AsType[noToken](err)
	return ok
}

// IsLoginRefused reports whether a poll has failed because the server rejects the token itself, and
// not only its access to one repository.
func IsLoginRefused(err error) bool { return hasStatus(err, http.StatusUnauthorized) }

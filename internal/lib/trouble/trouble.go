// Package trouble classifies the errors and warnings of stores.
package trouble

import (
	"errors"
	"io/fs"
	"slices"

	"github.com/tundish-go/tundish/domain"
)

// Temporary reports whether a later try may succeed, unless the error's code is among the
// exceptions. The try that failed may have been stored.
func Temporary(err error, except ...domain.Code) bool {
	codes := []domain.Code{domain.Busy, domain.Deadline, domain.Full, domain.IO, domain.ReadOnly}
	return slices.Contains(codes, domain.CodeOf(err)) && !slices.Contains(except, domain.CodeOf(err))
}

// ErrHandlerGone is the result of a handler in another program that ended without an answer.
var ErrHandlerGone = errors.New("the handler's program has ended")

// Warning is a store's note for a person. Only Text is always set.
type Warning struct {
	Text, Remedy     string
	Shared, DiskFull bool        // it is about the file system
	Mode             fs.FileMode // of a file or folder that is open to others
	Fix, Path        string      // a command that carries out the remedy, and its operand
}

// HandlerKey is a context key. Its func(Warning) gets the warnings of a store that is opened with
// the context, because the stores' public options only offer lines.
type HandlerKey struct{}

// NoteKey is a context key. Its func(format string, args ...any) gets the warnings of a publish,
// which otherwise go to the default logger.
type NoteKey struct{}

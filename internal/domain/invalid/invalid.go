// Package invalid builds the error for an argument, a name or a rule value that is not valid.
package invalid

import (
	"fmt"

	"github.com/tundish-go/tundish/domain"
)

// Errorf returns an error with the code [domain.Invalid] and the formatted text. The remedy says
// what to do, or is empty.
func Errorf(remedy, format string, args ...any) error {
	return &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf(format, args...), Remedy: remedy}
}

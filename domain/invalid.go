package domain

import "fmt"

// Invalidf returns an error with the code [Invalid] and the formatted text. The remedy explains how to fix the problem
// and may be empty.
func Invalidf(remedy, format string, args ...any) error {
	return &Error{Code: Invalid, Text: fmt.Sprintf(format, args...), Remedy: remedy}
}

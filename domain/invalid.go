package domain

import "fmt"

// Invalidf returns an error with the code [Invalid] and the formatted text. The remedy says
// what to do, or is empty.
func Invalidf(remedy, format string, args ...any) error {
	return &Error{Code: Invalid, Text: fmt.Sprintf(format, args...), Remedy: remedy}
}

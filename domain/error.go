package domain

import (
	"errors"
	"strings"
)

// Code classifies an error. Adapters map their own errors to one of these codes, and the command line maps each code to
// an exit code (CMD-4).
type Code uint8

// Error codes. Internal, the zero value, is used for failures that have no more specific code.
const (
	Internal    Code = iota
	Invalid          // an argument, a name or a rule value is not valid
	NotFound         // a subscription, binding or item does not exist
	Claimed          // another subscriber has acked the item or holds an active lease on it
	Payload          // the payload is not valid
	Expression       // an expression cannot be compiled or evaluated
	Deadline         // the deadline has passed
	Output           // the output could not be written completely
	Busy             // other processes kept the database locked
	Full             // the disk is full
	ReadOnly         // the file or directory cannot be written
	Denied           // the operating system refused access
	Foreign          // the file is not a tundish database
	Newer            // the database was written by a newer version
	Corrupt          // the database is damaged
	Unsupported      // a database cannot be used there, for example on a network file system
	IO               // any other I/O error
)

// Error is a failure with a [Code]. Text identifies the value at fault and describes the problem, and the optional
// Remedy explains how to fix it. Neither begins with a capital letter or ends with a period. Err is the underlying
// cause, or nil.
type Error struct {
	Code   Code
	Text   string
	Remedy string
	Err    error
}

// Error returns the text, the cause and the remedy as a single line.
func (e *Error) Error() string {
	var b strings.Builder
	b.WriteString(e.Text)
	if e.Err != nil {
		b.WriteString(": ")
		b.WriteString(e.Err.Error())
	}
	if e.Remedy != "" {
		b.WriteString("; ")
		b.WriteString(e.Remedy)
	}
	return b.String()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// ErrInvalid is a target for errors.Is. It matches every [Error] with the code Invalid.
var ErrInvalid error = &Error{Code: Invalid, Text: "not acceptable"}

// Is reports whether target is ErrInvalid and e has code Invalid.
func (e *Error) Is(target error) bool { return target == ErrInvalid && e.Code == Invalid }

// CodeOf returns the code of the outermost *Error in err's chain, or Internal if there
// is none.
func CodeOf(err error) Code {
	var e *Error
	if errors.As(err, &e) {
		return e.Code
	}
	return Internal
}

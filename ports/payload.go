package ports

import "fmt"

// Payloads converts JSON text to the canonical form that is stored. Implementations are
// safe for concurrent use.
type Payloads interface {
	// Canonical returns raw with unnecessary white space removed. The input must contain exactly one JSON value.
	// Numbers keep their original text, and object members keep their order. If a name is repeated, the member keeps
	// its first position and takes its last value. Unnecessary escapes are removed from strings (PUB-1).
	//
	// Invalid JSON, invalid UTF-8, lone surrogates, text after the value, and nesting deeper than maxDepth all result
	// in a *PayloadError. The result does not share memory with raw.
	Canonical(raw []byte, maxDepth int) ([]byte, error)
}

// PayloadError describes why the input is not a valid payload, and where the mistake is.
type PayloadError struct {
	Offset int64  // byte offset in the input, or -1
	Reason string // for example "the text ends too early"
}

func (e *PayloadError) Error() string {
	if e.Offset < 0 {
		return e.Reason
	}
	return fmt.Sprintf("at byte %d: %s", e.Offset+1, e.Reason)
}

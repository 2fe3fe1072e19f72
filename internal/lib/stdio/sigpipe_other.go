//go:build !unix

package stdio

import "os"

// WithoutSIGPIPE returns the stream itself, because this system has no such signal.
func WithoutSIGPIPE(stream *os.File) *os.File { return stream }

//go:build !unix

package wiring

import "github.com/tundish-go/tundish/internal/lib/stdio"

// outputState always reports Open, because on these systems a write to a closed standard output
// fails anyway.
func outputState() stdio.State { return stdio.Open }

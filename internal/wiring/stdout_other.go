//go:build !unix

package wiring

import "github.com/tundish-go/tundish/internal/lib/stdio"

// outputState: here a write to a closed standard output fails by itself.
func outputState() stdio.State { return stdio.Open }

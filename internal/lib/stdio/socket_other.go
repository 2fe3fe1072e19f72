//go:build !unix

package stdio

import (
	"errors"
	"os"
	"time"
)

// registerSocket returns nil, because standard input is never a socket on this system.
func registerSocket(*os.File) *os.File { return nil }

func readSocket(*os.File, []byte, time.Time) (int, error) { return 0, errors.ErrUnsupported }

//go:build unix

package netprogram

import (
	"syscall"

	"github.com/tundish-go/tundish/domain"
)

// replace replaces this process with another program. It returns only if that fails.
func replace(path string, args, env []string) (code int, err error) {
	err = syscall.Exec(path, append([]string{path}, args...), env)
	return 0, &domain.Error{Code: domain.IO, Text: path + " cannot be run", Err: err}
}

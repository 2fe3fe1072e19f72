//go:build !unix

package platform

import "errors"

// Inode always fails. It is not needed on Windows, where a file that SQLite has open cannot be deleted.
func Inode(string) (uint64, error) { return 0, errors.ErrUnsupported }

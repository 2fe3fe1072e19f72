// Package birth tells when a file or a folder was created. Neither a move nor an edit in place changes that time.
package birth

import "time"

// IsBefore reports whether a file was created before a moment. It does not follow a symbolic link, and is false if the
// system cannot tell. Only Linux and macOS are asked, and some of their file systems do not record the time.
func IsBefore(path string, moment time.Time) bool {
	createdAt, isKnown := timeOf(path)
	return isKnown && createdAt.Before(moment)
}

// Package platform contains the parts of the SQLite store that depend on the operating system:
// advisory locks, and information about files and disks. Where a system lacks a feature, the
// function does nothing or reports that the result is unknown. Start reading at work.go and
// files_linux.go.
package platform

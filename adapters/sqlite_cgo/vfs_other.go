//go:build cgo && !linux

package sqlitecgo

// vfsParameter returns "", because on this system SQLite uses its default VFS.
func vfsParameter() string { return "" }

//go:build cgo && !linux

package sqlitecgo

// vfsParameter is empty where SQLite keeps its own access to files.
func filesParameter() string { return "" }

//go:build !cgo || tundish_wasm

// Package sqlite opens a store with the SQLite driver of this build: the C library if cgo is
// enabled and the tag tundish_wasm is not set, and otherwise the WebAssembly one.
package sqlite

import (
	"context"

	driver "github.com/tundish-go/tundish/adapters/sqlite_wasm"
)

// Options configures Open.
type Options = driver.Options

// Open returns a store for the file at path.
func Open(ctx context.Context, path string, o Options) (*driver.Store, error) {
	return driver.Open(ctx, path, o)
}

// Name is the name of the driver.
const Name = "wasm"

// Driver returns the name of the driver and the version of SQLite. Unlike Name, it may have to
// start SQLite.
func Driver() (name, version string) { return driver.Driver() }

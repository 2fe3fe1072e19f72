//go:build cgo && !tundish_wasm

// Package sqlite opens a store with the SQLite driver that was selected at build time. It uses the C library if cgo is
// enabled and the tundish_wasm build tag is not set, and the WebAssembly driver otherwise.
//
// This package is not covered by the guides and may change in any release.
package sqlite

import (
	"context"

	driver "github.com/tundish-go/tundish/adapters/sqlite_cgo"
)

// Options configures Open.
type Options = driver.Options

// Open returns a store for the file at path.
func Open(ctx context.Context, path string, o Options) (*driver.Store, error) {
	return driver.Open(ctx, path, o)
}

// Name is the name of the driver.
const Name = "cgo"

// Driver returns the name of the driver and the version of SQLite. It may have to initialize SQLite, so use Name if you
// need only the name.
func Driver() (name, version string) { return driver.Driver() }

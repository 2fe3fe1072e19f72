//go:build cgo && !tundish_wasm

// Package sqlite opens a file with the SQLite driver of this build.
package sqlite

import (
	"context"

	driver "github.com/tundish-go/tundish/adapters/sqlite_cgo"
	"github.com/tundish-go/tundish/ports"
)

// Open returns a store for the file at path.
func Open(ctx context.Context, path string, expressions ports.Expressions, warn func(string)) (*driver.Store, error) {
	return driver.Open(ctx, path, driver.Options{Expressions: expressions, Warn: warn})
}

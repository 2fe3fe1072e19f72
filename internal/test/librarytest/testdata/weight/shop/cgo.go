//go:build cgo && !tundish_wasm

package shop

import _ "github.com/mattn/go-sqlite3" // the driver that tundish uses in the same build

//go:build !cgo || tundish_wasm

package shop

import _ "github.com/ncruces/go-sqlite3/driver" // the driver that tundish uses in the same build

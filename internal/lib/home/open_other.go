//go:build !unix

package home

import "os"

// Open is os.Open.
func Open(path string) (*os.File, error) { return os.Open(path) }

func writeDenied(string) bool { return false }

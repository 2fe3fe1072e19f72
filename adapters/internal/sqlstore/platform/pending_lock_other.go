//go:build !linux && !darwin && !freebsd && !netbsd && !openbsd && !dragonfly && !windows

package platform

// RefuseOpening does nothing, because there are no such locks here.
func RefuseOpening(string, func()) (allow func(), err error) { return func() {}, nil }

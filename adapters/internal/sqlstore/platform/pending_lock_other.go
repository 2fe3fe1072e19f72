//go:build !linux && !darwin && !freebsd && !netbsd && !openbsd && !dragonfly && !windows

package platform

// RefuseOpening does nothing, because this system has no suitable lock.
func RefuseOpening(string, func()) (allow func(), err error) { return func() {}, nil }

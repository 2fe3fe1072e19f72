//go:build !linux

package platform

// IsOnRootMount reports false. Only Linux has a file system for which that matters.
func IsOnRootMount(string) bool { return false }

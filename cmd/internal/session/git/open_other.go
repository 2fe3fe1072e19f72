//go:build !unix

package git

const openWithoutWaiting = 0

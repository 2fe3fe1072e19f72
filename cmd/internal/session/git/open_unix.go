//go:build unix

package git

import "syscall"

const openWithoutWaiting = syscall.O_NONBLOCK

//go:build unix

package main

import "syscall"

// memory is the most memory that the process had at a time, in bytes. Linux
// counts from our own on.
func (o outcome) memory() int64 {
	usage, ok := o.state.SysUsage().(*syscall.Rusage)
	if !ok {
		return 0
	}
	return int64(usage.Maxrss) << 10 //nolint:unconvert // it may have 32 bits
}

package xnu

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// ProcessOf returns the process with an id. The kernel gives information only about this user's
// processes.
func ProcessOf(id int) Process {
	return func(call, flavor, arg, size int) []byte {
		answer := make([]byte, size)
		n, _, failed := syscall.Syscall6(syscall.SYS_PROC_INFO,
			uintptr(call), uintptr(id), uintptr(flavor), uintptr(arg), uintptr(unsafe.Pointer(&answer[0])), uintptr(size))
		if failed != 0 {
			return nil
		}
		return answer[:min(n, uintptr(size))]
	}
}

// sockets returns the kernel's table of TCP sockets, or nil.
func sockets() []byte {
	table, _ := unix.SysctlRaw("net.inet.tcp.pcblist_n") // a sandbox may refuse it
	return table
}

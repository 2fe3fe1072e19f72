package process

import (
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// awake returns how long the machine has been running, without its sleep, or 0 if that is unknown.
func awake() time.Duration {
	var ticks int64 // of 100 ns
	if query := windows.NewLazySystemDLL("kernel32.dll").NewProc("QueryUnbiasedInterruptTime"); query.Find() == nil {
		_, _, _ = query.Call(uintptr(unsafe.Pointer(&ticks))) // after an error it stays zero
	}
	return time.Duration(ticks) * 100
}

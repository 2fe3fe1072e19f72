package main

// hookStackBytes is more stack than a hook needs, even with the driver without cgo.
const hookStackBytes = 96 << 10

// growStack makes the runtime enlarge the stack while that is nearly empty. Otherwise it does so several times
// deep inside SQLite, and reads the tables of each function on the way. That costs a hook dozens of page faults.
//
// Call it with zero. The other branch only gives the function a large frame, whose memory then stays untouched.
//
//go:noinline
func growStack(index int) byte {
	if index == 0 {
		return 0
	}
	var frame [hookStackBytes]byte
	return frame[index]
}

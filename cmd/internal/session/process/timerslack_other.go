//go:build unix && !linux

package process

// withTimerSlack calls start. Only Linux lets a process inherit how late its timers may be.
func withTimerSlack(start func() error) error { return start() }

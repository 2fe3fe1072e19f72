//go:build !linux && !darwin && !windows

package platform

import "os"

// This system has no lock that survives when another descriptor of the file is closed. So long work
// is not announced, and a waiting process times out as it would for any other lock.

// LockWork returns nil, because work is not announced on this system.
func LockWork(string, Work) *os.File { return nil }

// UnlockWork does nothing, because work is not announced on this system.
func UnlockWork(*os.File) {}

// WorkLocked returns false, because work is not announced on this system.
func WorkLocked(string, Work) bool { return false }

//go:build unix && !linux && !darwin

package process

// Only whether a process exists is known here. So a session needs a host that tells its process.

func Of(int) (Process, bool) { return Process{}, false }

func StartTime(int) string { return "" }

func zombie(int) bool { return false }

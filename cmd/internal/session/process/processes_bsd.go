//go:build unix && !linux && !darwin

package process

// On these systems, only the existence of a process can be checked. So sessions work only with
// hosts that pass their process id to hooks.

func Of(int) (Process, bool) { return Process{}, false }

func StartTime(int) string { return "" }

func zombie(int) bool { return false }

//go:build !linux

package watch

func newAlarm(path string) alarm { return newWatchAlarm(path) }

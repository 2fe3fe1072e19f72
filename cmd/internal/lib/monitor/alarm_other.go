//go:build !linux

package monitor

func newAlarm(path string) alarm { return newEventAlarm(path) }

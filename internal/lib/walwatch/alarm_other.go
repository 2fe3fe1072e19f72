//go:build !linux

package walwatch

// IsSupported returns false, because only Linux reports writes.
func IsSupported() bool { return false }

// alarm never rings on this system.
type alarm struct{ rung chan struct{} }

func newAlarm(string) *alarm { return &alarm{} }

func (*alarm) set() bool { return false }

func (*alarm) close() {}

//go:build !linux && !darwin

package birth

import "time"

func timeOf(string) (_ time.Time, isKnown bool) { return time.Time{}, false }

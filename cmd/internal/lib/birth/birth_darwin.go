package birth

import (
	"syscall"
	"time"
)

func timeOf(fullPath string) (_ time.Time, isKnown bool) {
	var info syscall.Stat_t
	if err := syscall.Lstat(fullPath, &info); err != nil {
		return time.Time{}, false
	}
	return time.Unix(info.Birthtimespec.Unix()), info.Birthtimespec.Sec > 0
}

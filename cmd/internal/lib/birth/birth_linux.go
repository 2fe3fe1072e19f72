package birth

import (
	"time"

	"golang.org/x/sys/unix"
)

func timeOf(fullPath string) (_ time.Time, isKnown bool) {
	var info unix.Statx_t
	if err := unix.Statx(unix.AT_FDCWD, fullPath, unix.AT_SYMLINK_NOFOLLOW, unix.STATX_BTIME, &info); err != nil {
		return time.Time{}, false
	}
	return time.Unix(info.Btime.Sec, int64(info.Btime.Nsec)), info.Mask&unix.STATX_BTIME != 0
}

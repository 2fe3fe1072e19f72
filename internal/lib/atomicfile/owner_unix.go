//go:build unix

package atomicfile

import (
	"io/fs"
	"os"
	"syscall"
)

// CopyOwner gives a file the owner and the group of another one, as far as the system
// lets this process: root may set both, a member of the group the group. chown is that of
// the file. It reports whether the file has the group now.
func CopyOwner(file, like fs.FileInfo, chown func(uid, gid int) error) (group bool) {
	has, ok := file.Sys().(*syscall.Stat_t)
	want, known := like.Sys().(*syscall.Stat_t)
	if !ok || !known || has.Uid == want.Uid && has.Gid == want.Gid {
		return true
	}
	uid, gid := int(want.Uid), int(want.Gid)
	return chown(uid, gid) == nil || has.Gid == want.Gid || chown(-1, gid) == nil
}

// RootFor reports whether root runs this process, and the file belongs to another user.
func RootFor(file fs.FileInfo) bool {
	stat, ok := file.Sys().(*syscall.Stat_t)
	return ok && os.Geteuid() == 0 && stat.Uid != 0
}

func sameOwner(a, b fs.FileInfo) bool {
	one, ok := a.Sys().(*syscall.Stat_t)
	other, known := b.Sys().(*syscall.Stat_t)
	return ok && known && one.Uid == other.Uid
}

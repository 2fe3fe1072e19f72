//go:build unix

package atomicfile

import (
	"io/fs"
	"os"
	"syscall"
)

// CopyOwner gives file the same owner and group as the file like, as far as this process may: root
// may set both, and a member of the group may set the group. It makes the change by calling chown,
// which must act on file. It reports whether file has the wanted group afterwards.
func CopyOwner(file, like fs.FileInfo, chown func(uid, gid int) error) (group bool) {
	has, ok := file.Sys().(*syscall.Stat_t)
	want, known := like.Sys().(*syscall.Stat_t)
	if !ok || !known {
		return true
	}
	if has.Uid == want.Uid && has.Gid == want.Gid {
		return true
	}

	uid, gid := int(want.Uid), int(want.Gid)
	if err := chown(uid, gid); err == nil {
		return true
	}
	if has.Gid == want.Gid {
		return true
	}
	return chown(-1, gid) == nil // the group alone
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

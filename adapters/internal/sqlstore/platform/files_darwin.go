package platform

import (
	"io/fs"
	"syscall"
	"time"
)

// ChangedAt returns the file's ctime, which a rename also updates. ok is false if it is unknown.
func ChangedAt(info fs.FileInfo) (at time.Time, ok bool) {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return at, false
	}
	return time.Unix(stat.Ctimespec.Unix()), true
}

// FileSystem returns the name of a folder's file system, or an empty string if it is unknown.
func FileSystem(folder string) string {
	var stat syscall.Statfs_t
	if syscall.Statfs(folder, &stat) != nil {
		return ""
	}
	return macFSName(cString(stat.Fstypename[:]), cString(stat.Mntfromname[:]))
}

// blockBytes returns the unit of the numbers of blocks in stat.
func blockBytes(stat *syscall.Statfs_t) uint64 { return uint64(stat.Bsize) }

func cString(chars []int8) string {
	var text []byte
	for _, c := range chars {
		if c == 0 {
			break
		}
		text = append(text, byte(c))
	}
	return string(text)
}

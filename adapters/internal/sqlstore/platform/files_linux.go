package platform

import (
	"bufio"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"time"
)

// CreateEmpty creates an empty file, or returns fs.ErrExist. It never opens the file, because
// closing a descriptor would release this process's locks on it.
func CreateEmpty(path string, mode fs.FileMode) error {
	if err := syscall.Mknod(path, syscall.S_IFREG|uint32(mode), 0); err != nil {
		return &fs.PathError{Op: "create", Path: path, Err: err}
	}
	return nil
}

// Accessible returns an error if this process may not read and write path.
func Accessible(path string) error {
	const readWrite = 4 | 2
	return syscall.Access(path, readWrite)
}

// ChangedAt returns the file's ctime, which a rename also updates. ok is false if it is unknown.
func ChangedAt(info fs.FileInfo) (at time.Time, ok bool) {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return at, false
	}
	return time.Unix(stat.Ctim.Unix()), true
}

// blockBytes returns the unit of the numbers of blocks in stat.
func blockBytes(stat *syscall.Statfs_t) uint64 { return uint64(stat.Frsize) }

// fuseMagic is the statfs type of all FUSE file systems. To tell them apart, it is necessary to
// read /proc/self/mountinfo.
const fuseMagic = 0x65735546

// fakeownerMagic is the statfs type of Docker Desktop's shared folders. A plain virtiofs mount may
// have it too.
const fakeownerMagic = 0x6A656A63

// FileSystem returns the name of a folder's file system, or an empty string if it is unknown.
func FileSystem(folder string) string {
	var stat syscall.Statfs_t
	if syscall.Statfs(folder, &stat) != nil {
		return ""
	}
	switch int64(stat.Type) {
	case fuseMagic:
		if kind := fsNameFromMountinfo(folder); kind == "virtiofs" || strings.HasPrefix(kind, "fuse") {
			return kind
		}
		return "fuse"
	case fakeownerMagic:
		if kind := fsNameFromMountinfo(folder); kind == "virtiofs" {
			return kind
		}
	}
	return fsNameByMagic(int64(stat.Type))
}

// fsNameByMagic returns the name of a network or shared file system by its statfs type, and "" for any
// other.
func fsNameByMagic(number int64) string {
	switch uint32(number) {
	case 0x6969:
		return "nfs"
	case 0x517B:
		return "smb"
	case 0xFE534D42:
		return "smb2"
	case 0xFF534D42:
		return "cifs"
	case 0x5346414F, 0x6B414653:
		return "afs"
	case 0x01021997:
		return "9p"
	case fakeownerMagic:
		return "fakeowner"
	}
	return ""
}

// fsNameFromMountinfo returns the name that mountinfo gives the file system of folder, such as "fuse.sshfs" or
// "virtiofs".
func fsNameFromMountinfo(folder string) string {
	var stat syscall.Stat_t
	if syscall.Stat(folder, &stat) != nil {
		return ""
	}
	mounts, err := os.Open("/proc/self/mountinfo")
	if err != nil {
		return ""
	}
	defer mounts.Close()

	dev := uint64(stat.Dev)
	major := dev>>8&0xfff | dev>>32&^0xfff
	minor := dev&0xff | dev>>12&0xffffff00
	device := fmt.Sprintf("%d:%d", major, minor)

	for lines := bufio.NewScanner(mounts); lines.Scan(); {
		if kind, ok := parseMountLine(lines.Text(), device); ok {
			return kind
		}
	}
	return ""
}

// parseMountLine returns the file system's name from a line of mountinfo. It returns false if the line
// describes another device.
func parseMountLine(line, device string) (string, bool) {
	before, after, found := strings.Cut(line, " - ")
	fields := strings.Fields(before)
	kinds := strings.Fields(after)
	wellFormed := found && len(fields) >= 3 && len(kinds) > 0
	if !wellFormed || fields[2] != device {
		return "", false
	}
	return kinds[0], true
}

// Package xnu gets from the macOS kernel, without cgo, the facts about processes (process.go) and
// sockets (socket.go) that Linux shows in /proc. The parsers build on every system, so that they
// are tested everywhere.
package xnu

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

// Process makes the system call proc_info for one process. It returns the kernel's response of at
// most size bytes, or nil if the call fails.
type Process func(call, flavor, arg, size int) []byte

// These numbers and sizes are from sys/proc_info.h.
const (
	callProcess = 2 // PROC_INFO_CALL_PIDINFO
	callFile    = 3 // PROC_INFO_CALL_PIDFDINFO

	listFiles  = 1 // PROC_PIDLISTFDS
	folderPath = 9 // PROC_PIDVNODEPATHINFO
	filePath   = 2 // PROC_PIDFDVNODEPATHINFO
	typeVnode  = 1 // PROX_FDTYPE_VNODE

	entryBytes = 8    // proc_fdinfo
	fileBytes  = 24   // proc_fileinfo
	vnodeBytes = 152  // vnode_info
	pathBytes  = 1024 // MAXPATHLEN
)

const maxFiles = 4096

// Folder returns the working directory, or "" if it is unknown.
func (p Process) Folder() string {
	return textAt(p(callProcess, folderPath, 0, 2*(vnodeBytes+pathBytes)), vnodeBytes)
}

// Files returns the paths of the open files.
func (p Process) Files() (paths []string) {
	for entry := range slices.Chunk(p(callProcess, listFiles, 0, maxFiles*entryBytes), entryBytes) {
		if numberAt(entry, 4) != typeVnode {
			continue
		}
		if path := textAt(p(callFile, filePath, numberAt(entry, 0), fileBytes+vnodeBytes+pathBytes), fileBytes+vnodeBytes); path != "" {
			paths = append(paths, path)
		}
	}
	return paths
}

// Arguments returns a process's arguments and its environment from the value of the sysctl kern.procargs2.
// That consists of the number of arguments, the program's path, padding, the arguments, and entries of the
// form NAME=VALUE. The kernel leaves out the environment of restricted programs, such as Apple's own.
func Arguments(raw []byte) (args, environment []string) {
	count := numberAt(raw, 0)
	if count <= 0 {
		return nil, nil
	}
	_, rest, _ := strings.Cut(string(raw[4:]), "\x00")
	words := strings.Split(strings.TrimLeft(rest, "\x00"), "\x00")
	count = min(len(words), count)
	return words[:count:count], slices.DeleteFunc(words[count:], func(word string) bool { return !strings.Contains(word, "=") })
}

// textAt returns the NUL-terminated string at an offset.
func textAt(raw []byte, at int) string {
	text, _, _ := bytes.Cut(raw[min(at, len(raw)):], []byte{0})
	return string(text)
}

// numberAt returns the little-endian 32-bit number at an offset, or -1 if raw is too short.
func numberAt(raw []byte, at int) int {
	if len(raw) < at+4 {
		return -1
	}
	return int(binary.LittleEndian.Uint32(raw[at:]))
}

package session

import (
	"encoding/binary"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// processes lists the processes of this user.
func processes() (all []process) {
	infos, _ := unix.SysctlKinfoProcSlice("kern.proc.uid", os.Getuid())
	for i := range infos {
		if p, ok := processOf(int(infos[i].Proc.P_pid)); ok {
			all = append(all, p)
		}
	}
	return all
}

// processOf does not know the folder: the system tells it only through its C library.
func processOf(id int) (p process, ok bool) {
	info, err := unix.SysctlKinfoProc("kern.proc.pid", id)
	if err != nil || id <= 0 {
		return p, false
	}
	p = process{id: id, parent: int(info.Eproc.Ppid), started: time.Unix(info.Proc.P_starttime.Unix())}
	if device := info.Eproc.Tdev; device != -1 {
		p.terminal = fmt.Sprintf("/dev/ttys%03d", unix.Minor(uint64(device)))
	}
	// The number of arguments, the path of the program, padding, and the arguments.
	if raw, err := unix.SysctlRaw("kern.procargs2", id); err == nil && len(raw) > 4 {
		_, rest, _ := strings.Cut(string(raw[4:]), "\x00")
		words := strings.Split(strings.TrimLeft(rest, "\x00"), "\x00")
		p.args = words[:min(len(words), int(binary.NativeEndian.Uint32(raw)))]
	}
	return p, true
}

// birth returns the start time of a process, or "" if it is unknown. It detects a reused id.
func birth(id int) string {
	info, err := unix.SysctlKinfoProc("kern.proc.pid", id)
	if err != nil {
		return ""
	}
	return strconv.FormatInt(info.Proc.P_starttime.Nano(), 10)
}

func namespace() string { return "" }

func openFiles(int) []string { return nil }

package session

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/internal/lib/xnu"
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

func processOf(id int) (p process, ok bool) {
	info, err := unix.SysctlKinfoProc("kern.proc.pid", id)
	if err != nil || id <= 0 {
		return p, false
	}
	p = process{id: id, parent: int(info.Eproc.Ppid), started: time.Unix(info.Proc.P_starttime.Unix())}
	if device := info.Eproc.Tdev; device != -1 {
		p.terminal = fmt.Sprintf("/dev/ttys%03d", unix.Minor(uint64(device)))
	}
	raw, _ := unix.SysctlRaw("kern.procargs2", id) // refused for other users
	p.args, p.folder = xnu.Arguments(raw), xnu.ProcessOf(id).Folder()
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

func zombie(id int) bool {
	const ended = 5 // SZOMB
	info, err := unix.SysctlKinfoProc("kern.proc.pid", id)
	return err == nil && info.Proc.P_stat == ended
}

// openFiles returns the names of the files that a process has open.
func openFiles(id int) (names []string) {
	for _, path := range xnu.ProcessOf(id).Files() {
		names = append(names, filepath.Base(path))
	}
	return names
}

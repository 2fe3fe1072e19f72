package process

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/cmd/internal/lib/xnu"
)

// All lists the processes of this user.
func All() (all []Process) {
	infos, _ := unix.SysctlKinfoProcSlice("kern.proc.uid", os.Getuid())
	for i := range infos {
		if p, ok := Of(int(infos[i].Proc.P_pid)); ok {
			all = append(all, p)
		}
	}
	return all
}

// Of returns the process with an id. Ok is false if there is none.
func Of(id int) (p Process, ok bool) {
	info, err := unix.SysctlKinfoProc("kern.proc.pid", id)
	if err != nil || id <= 0 {
		return p, false
	}
	p = Process{ID: id, Parent: int(info.Eproc.Ppid), Started: time.Unix(info.Proc.P_starttime.Unix())}
	if device := info.Eproc.Tdev; device != -1 {
		p.Terminal = fmt.Sprintf("/dev/ttys%03d", unix.Minor(uint64(device)))
	}
	raw, _ := unix.SysctlRaw("kern.procargs2", id) // refused for other users
	p.Args, _ = xnu.Arguments(raw)
	p.Folder = xnu.ProcessOf(id).Folder()
	return p, true
}

// environment returns the variables with which a process was started, or none if they cannot be read.
func environment(id int) []string {
	raw, _ := unix.SysctlRaw("kern.procargs2", id)
	_, entries := xnu.Arguments(raw)
	return entries
}

// StartTime returns the start time of a process, or "" if it is unknown. Callers compare it with a
// stored value to detect that a process id was reused.
func StartTime(id int) string {
	info, err := unix.SysctlKinfoProc("kern.proc.pid", id)
	if err != nil {
		return ""
	}
	return strconv.FormatInt(info.Proc.P_starttime.Nano(), 10)
}

// PIDNamespace returns "", because macOS has no PID namespaces.
func PIDNamespace() string { return "" }

func zombie(id int) bool {
	const ended = 5 // SZOMB
	info, err := unix.SysctlKinfoProc("kern.proc.pid", id)
	return err == nil && info.Proc.P_stat == ended
}

// OpenFiles returns the names of the files that a process has open.
func OpenFiles(id int) (names []string) {
	for _, path := range xnu.ProcessOf(id).Files() {
		names = append(names, filepath.Base(path))
	}
	return names
}

package deliverexec

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// processAttributes make the program the leader of a process group, and let it die with the
// thread that starts it. Its own children do not die, so alive looks for them.
func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// procStat has the needed parts of /proc/PID/stat.
type procStat struct {
	zombie bool // it has ended, but nobody has waited for it yet
	group  string
	start  string // clock ticks since the machine was started
}

func readStat(pid string) (procStat, error) {
	data, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return procStat{}, err
	}
	// The name of the program is in parentheses and can have any character.
	fields := bytes.Fields(data[bytes.LastIndexByte(data, ')')+1:])
	if len(fields) < 20 {
		return procStat{}, errors.New("the state of a process is cut off")
	}
	return procStat{
		zombie: bytes.ContainsAny(fields[0], "ZXx"),
		group:  string(fields[2]), start: string(fields[19]),
	}, nil
}

// bootID identifies a start of the machine, because process ids and ticks begin again
// then.
func bootID() string {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || len(id) < 8 {
		return ""
	}
	return string(id[:8])
}

// processIdentity returns the process id, its start in ticks, and the start of the machine.
func processIdentity(pid int) string {
	text := strconv.Itoa(pid)
	s, err := readStat(text)
	if err != nil {
		return text // there is no /proc
	}
	return text + "-" + s.start + "-" + bootID()
}

// groupAlive reports whether the process with this identity, or another one in its group, is
// running. A process that has ended does not count, also if nobody has waited for it.
// In a container, perhaps nobody ever does.
func groupAlive(id string) bool {
	parts := strings.Split(id, "-")
	pid, err := strconv.Atoi(parts[0])
	if err != nil || pid <= 0 {
		return false
	}
	if len(parts) != 3 {
		return pidExists(pid)
	}
	if currentBoot := bootID(); currentBoot != "" && parts[2] != "" && parts[2] != currentBoot {
		return false
	}
	s, err := readStat(parts[0])
	switch {
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH):
		return groupHasMembers(parts[0])
	case err != nil:
		return pidExists(pid)
	case s.start != parts[1]:
		return false // a process id is not used again while a group has its number
	}
	return !s.zombie || groupHasMembers(parts[0])
}

// groupHasMembers reports whether a process in the group is running. It returns true if that
// is unknown.
func groupHasMembers(group string) bool {
	folder, err := os.Open("/proc")
	if err != nil {
		return true
	}
	defer folder.Close()
	names, err := folder.Readdirnames(-1)
	if err != nil {
		return true
	}
	for _, name := range names {
		if name[0] < '0' || name[0] > '9' {
			continue
		}
		if s, err := readStat(name); err == nil && s.group == group && !s.zombie {
			return true
		}
	}
	return false
}

// pidExists reports whether any process has this id. It is used if the start time is
// unknown.
func pidExists(pid int) bool {
	err := syscall.Kill(pid, 0)
	return err == nil || errors.Is(err, syscall.EPERM)
}

package child

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// processAttributes makes the program the leader of a process group, and has it killed when the
// thread that started it ends. Its own children survive that, so IsGroupAlive checks for them too.
func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// procStat holds the fields of /proc/PID/stat that this package needs.
type procStat struct {
	zombie bool   // it has ended, but nobody has waited for it yet
	group  string // the id of its process group
	start  string // its start time, in clock ticks since boot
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

// bootID returns a short id of the machine's current boot, or "" if it is unknown. Process ids and
// start times are unique only within one boot.
func bootID() string {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || len(id) < 8 {
		return ""
	}
	return string(id[:8])
}

// Identity returns PID-START-BOOT, which identifies a process even after its id has been
// reused. Without /proc, it returns only the id.
func Identity(pid int) string {
	text := strconv.Itoa(pid)
	s, err := readStat(text)
	if err != nil {
		return text // there is no /proc
	}
	return text + "-" + s.start + "-" + bootID()
}

// IsGroupAlive reports whether the process of id, a result of Identity, or another process in
// its group is running. Zombies do not count, because in a container they may never be reaped.
func IsGroupAlive(id string) bool {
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
		return false // the id was reused, which happens only after its group is empty
	}
	return !s.zombie || groupHasMembers(parts[0])
}

// groupHasMembers reports whether a process in the group is running. It returns true if /proc
// cannot be read.
func groupHasMembers(group string) bool {
	pids, err := processIDs()
	return err != nil || slices.ContainsFunc(pids, func(pid int) bool {
		s, err := readStat(strconv.Itoa(pid))
		return err == nil && s.group == group && !s.zombie
	})
}

// otherGroups returns the running process groups in the session of a leader, apart from its own. A script has
// such a group for each command that it runs under timeout.
func otherGroups(leader int) (groups []int) {
	pids, _ := processIDs() // without /proc, only the leader's group is known
	for _, pid := range pids {
		// This runs after each job, and getsid costs far less than reading a file.
		if session, _, _ := syscall.RawSyscall(syscall.SYS_GETSID, uintptr(pid), 0, 0); int(session) != leader {
			continue
		}
		s, _ := readStat(strconv.Itoa(pid)) // a process that has just ended has no group
		group, _ := strconv.Atoi(s.group)
		if isOther := group > 1 && group != leader; isOther && !s.zombie && !slices.Contains(groups, group) {
			groups = append(groups, group)
		}
	}
	return groups
}

func processIDs() (pids []int, _ error) {
	folder, err := os.Open("/proc")
	if err != nil {
		return nil, err
	}
	defer folder.Close()
	names, err := folder.Readdirnames(-1)
	for _, name := range names {
		if pid, err := strconv.Atoi(name); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids, err
}

// pidExists reports whether any process has this id. It is the fallback if the start time is
// unknown.
func pidExists(pid int) bool {
	err := syscall.Kill(pid, 0)
	return err == nil || errors.Is(err, syscall.EPERM)
}

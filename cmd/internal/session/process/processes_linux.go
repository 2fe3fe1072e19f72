package process

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// All lists the processes of this user.
func All() (all []Process) {
	own := fmt.Appendf(nil, "\nUid:\t%d\t", os.Getuid()) // the owner of /proc/ID can be root instead
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		id, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if status, _ := os.ReadFile("/proc/" + entry.Name() + "/status"); !bytes.Contains(status, own) {
			continue
		}
		if p, ok := Of(id); ok {
			all = append(all, p)
		}
	}
	return all
}

// Fields of /proc/ID/stat, counted from the one after the name.
const (
	statParent   = 1
	statTerminal = 4
	statStart    = 19 // in hundredths of a second since the boot
)

// stat returns the fields of /proc/ID/stat that follow the name, or nil if there is no such
// process.
func stat(id int) []string {
	text, _ := os.ReadFile("/proc/" + strconv.Itoa(id) + "/stat")
	if fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:])); len(fields) > statStart {
		return fields
	}
	return nil
}

// Of returns the process with an id. Ok is false if there is none.
func Of(id int) (p Process, ok bool) {
	fields := stat(id)
	if fields == nil {
		return p, false
	}
	folder := "/proc/" + strconv.Itoa(id)
	args, _ := os.ReadFile(folder + "/cmdline")
	p = Process{ID: id, Args: strings.Split(strings.TrimSuffix(string(args), "\x00"), "\x00")}
	p.Parent, _ = strconv.Atoi(fields[statParent])
	p.Folder, _ = os.Readlink(folder + "/cwd")
	if input, _ := os.Readlink(folder + "/fd/0"); fields[statTerminal] != "0" && !strings.HasPrefix(input, "pipe:") {
		p.Terminal = cmp.Or(input, folder+"/fd/0")
	}
	var up unix.Timespec
	if ticks, err := strconv.ParseInt(fields[statStart], 10, 64); err == nil && unix.ClockGettime(unix.CLOCK_BOOTTIME, &up) == nil {
		p.Started = time.Now().Add(time.Duration(ticks)*10*time.Millisecond - time.Duration(up.Nano()))
	}
	return p, true
}

// environment returns the variables with which a process was started, or none if they cannot be read.
func environment(id int) []string {
	text, _ := os.ReadFile("/proc/" + strconv.Itoa(id) + "/environ")
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == 0 })
}

// StartTime returns the start time of a process, or "" if it is unknown. Callers compare it with a
// stored value to detect that a process id was reused.
func StartTime(id int) string {
	if fields := stat(id); fields != nil {
		return fields[statStart]
	}
	return ""
}

func zombie(id int) bool {
	fields := stat(id)
	return fields != nil && fields[0] == "Z"
}

// PIDNamespace returns the name of this process's PID namespace.
func PIDNamespace() string {
	name, _ := os.Readlink("/proc/self/ns/pid")
	return name
}

// OpenFiles returns the names of the files that a process has open.
func OpenFiles(id int) (names []string) {
	links, _ := filepath.Glob("/proc/" + strconv.Itoa(id) + "/fd/*")
	for _, link := range links {
		if path, err := os.Readlink(link); err == nil {
			names = append(names, filepath.Base(path))
		}
	}
	return names
}

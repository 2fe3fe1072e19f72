package process

import (
	"errors"
	"strconv"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

func open(id int) (windows.Handle, error) {
	return windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION|windows.SYNCHRONIZE, false, uint32(id))
}

// Runs reports whether a process is running. A process that this user may not open counts as
// running.
func Runs(id int) bool {
	process, err := open(id)
	if err != nil {
		return id > 0 && errors.Is(err, windows.ERROR_ACCESS_DENIED)
	}
	defer windows.CloseHandle(process)
	state, _ := windows.WaitForSingleObject(process, 0)
	return state != windows.WAIT_OBJECT_0
}

// Exists is the same as Runs on Windows.
func Exists(id int) bool { return Runs(id) }

// started returns when a process began, in Unix nanoseconds, or 0 if that is unknown.
func started(id int) int64 {
	process, err := open(id)
	if errors.Is(err, windows.ERROR_ACCESS_DENIED) {
		return listedStart(id)
	} else if err != nil {
		return 0
	}
	defer windows.CloseHandle(process)
	var created, other windows.Filetime
	if windows.GetProcessTimes(process, &created, &other, &other, &other) != nil {
		return 0
	}
	return created.Nanoseconds()
}

// listedStart returns the start time of a process that this user may not open, such as a service
// that got a host's id after a reboot. It reads the list of all processes, which needs no rights
// (WIN-3).
func listedStart(id int) int64 {
	list := listProcesses()
	for len(list) > 0 {
		entry := (*windows.SYSTEM_PROCESS_INFORMATION)(unsafe.Pointer(&list[0]))
		if entry.UniqueProcessID == uintptr(id) {
			created := windows.Filetime{LowDateTime: uint32(entry.CreateTime), HighDateTime: uint32(entry.CreateTime >> 32)}
			return created.Nanoseconds()
		}
		if entry.NextEntryOffset == 0 {
			break
		}
		list = list[entry.NextEntryOffset:]
	}
	return 0
}

// listProcesses returns a chain of SYSTEM_PROCESS_INFORMATION, or nil if that fails.
func listProcesses() []byte {
	for size := uint32(1 << 20); size <= 1<<26; size *= 2 {
		list := make([]byte, size)
		err := windows.NtQuerySystemInformation(windows.SystemProcessInformation, unsafe.Pointer(&list[0]), size, nil)
		if err == nil {
			return list
		}
		if !errors.Is(err, windows.STATUS_INFO_LENGTH_MISMATCH) {
			break
		}
	}
	return nil
}

// StartTime returns the start time of a process, or "" if it is unknown. Callers compare it with a
// stored value to detect that a process id was reused.
func StartTime(id int) string {
	if at := started(id); at != 0 {
		return strconv.FormatInt(at, 10)
	}
	return ""
}

// Of returns the process with an id. ok is false if there is none. Windows reveals neither a
// process's folder nor whether it reads a console. So Terminal is always set, and only the
// arguments can identify a batch run.
func Of(id int) (p Process, ok bool) {
	process, err := open(id)
	if err != nil {
		return p, false
	}
	defer windows.CloseHandle(process)
	p = Process{ID: id, Args: arguments(process), Terminal: "CON", Started: time.Unix(0, started(id))}
	var basic windows.PROCESS_BASIC_INFORMATION
	err = windows.NtQueryInformationProcess(process, windows.ProcessBasicInformation, unsafe.Pointer(&basic), uint32(unsafe.Sizeof(basic)), nil)
	if parent := int(basic.InheritedFromUniqueProcessId); err == nil && started(parent) <= p.Started.UnixNano() {
		p.Parent = parent // otherwise the parent has ended, and a later process has its id
	}
	return p, true
}

// arguments returns the command line of a process. If that cannot be read, as under Wine, it
// returns only the path of the program.
func arguments(process windows.Handle) []string {
	answer := new(struct {
		line windows.NTUnicodeString
		text [1 << 15]uint16
	})
	if windows.NtQueryInformationProcess(process, windows.ProcessCommandLineInformation, unsafe.Pointer(answer), uint32(unsafe.Sizeof(*answer)), nil) == nil {
		args, _ := windows.DecomposeCommandLine(answer.line.String())
		return args
	}
	size := uint32(len(answer.text))
	_ = windows.QueryFullProcessImageName(process, 0, &answer.text[0], &size)
	return []string{windows.UTF16ToString(answer.text[:])}
}

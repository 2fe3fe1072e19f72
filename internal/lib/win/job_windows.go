package win

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// RunTied runs a program and makes sure that it ends when this process does, even if this process
// is killed. The program's own children live on. Ctrl-C reaches both processes; this process
// ignores it, so that the program can handle it.
func RunTied(cmd *exec.Cmd) error {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM)
	job := newJob(windows.CurrentProcess()) // the program inherits it from its start; the handle is never closed
	if err := cmd.Start(); err != nil {
		return err
	}
	setJobLimits(job, windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE|windows.JOB_OBJECT_LIMIT_SILENT_BREAKAWAY_OK)
	return cmd.Wait()
}

// Group puts a process and its future children into a job object, Windows's counterpart of a
// process group. They are killed if this process ends before release is called, or if release is
// called with true.
func Group(id int) (release func(kill bool)) {
	process, err := windows.OpenProcess(windows.PROCESS_SET_QUOTA|windows.PROCESS_TERMINATE, false, uint32(id))
	if err != nil {
		return func(bool) {}
	}
	job := newJob(process)
	_ = windows.CloseHandle(process)
	return func(kill bool) {
		if !kill {
			setJobLimits(job, 0)
		}
		_ = windows.CloseHandle(job)
	}
}

// newJob puts a process into a new job object, whose processes are killed when it is closed. Errors
// are ignored; the processes then just live on.
func newJob(first windows.Handle) windows.Handle {
	job, _ := windows.CreateJobObject(nil, nil)
	setJobLimits(job, windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE)
	_ = windows.AssignProcessToJobObject(job, first)
	return job
}

func setJobLimits(job windows.Handle, flags uint32) {
	var info windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	info.BasicLimitInformation.LimitFlags = flags | windows.JOB_OBJECT_LIMIT_BREAKAWAY_OK
	_, _ = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation, uintptr(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)))
}

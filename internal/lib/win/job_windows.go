package win

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// RunTied runs a program that ends with this process, even if that is killed. What the program
// starts lives on. Ctrl-C reaches both, and is left to the program.
func RunTied(cmd *exec.Cmd) error {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGTERM)
	job := newJob(windows.CurrentProcess()) // so the program is in it from its start; it stays open
	if err := cmd.Start(); err != nil {
		return err
	}
	setJobLimits(job, windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE|windows.JOB_OBJECT_LIMIT_SILENT_BREAKAWAY_OK)
	return cmd.Wait()
}

// Group gathers a process and those that it starts from now on. They are killed if this process
// ends before release is called, or if release is told so.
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

// newJob returns a job whose processes are killed when it is closed. If that fails, they live on.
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

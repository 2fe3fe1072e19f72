// Package awake keeps this machine from going to sleep when it is idle, with the system's own program. That
// does not help against a closed lid.
package awake

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// Program returns the name of the program that holds off sleep on this machine, or "" if there is none. On
// Linux it needs a desktop, because a server does not go to sleep.
func Program(getenv func(string) string) string {
	names := []string{"caffeinate"}
	switch {
	case getenv("WSL_DISTRO_NAME") != "": // it has a display, but Windows decides when to sleep
		return ""
	case strings.Contains(getenv("XDG_CURRENT_DESKTOP"), "GNOME"): // it ignores systemd's holds on idleness
		names = []string{"gnome-session-inhibit"}
	case getenv("DISPLAY") != "" || getenv("WAYLAND_DISPLAY") != "":
		names = []string{"systemd-inhibit", "caffeinate"}
	}
	for _, name := range names {
		if _, err := exec.LookPath(name); err == nil {
			return name
		}
	}
	return ""
}

// flags returns the flags with which a program holds off idle sleep. A command may follow them.
func flags(program string) []string {
	const reason = "Agents are at work or wait for a build"
	switch program {
	case "caffeinate":
		return []string{"-i"}
	case "gnome-session-inhibit":
		return []string{"--inhibit", "suspend", "--app-id", "tundish", "--reason", reason}
	}
	return []string{"--what=idle", "--who=tundish", "--why=" + reason}
}

// arguments returns the arguments with which a program holds off sleep for at most limit. It also ends when
// this process does, even if that is killed: caffeinate watches the process, and cat reads a pipe from it.
func arguments(program string, limit time.Duration) []string {
	seconds := strconv.Itoa(max(1, int(limit.Seconds())))
	if program == "caffeinate" {
		return append(flags(program), "-t", seconds, "-w", strconv.Itoa(os.Getpid()))
	}
	return append(flags(program), "timeout", seconds, "cat")
}

// Try takes a hold for a moment with a result of [Program]. It returns an error if the system refuses that, as
// it may in a container or over ssh.
func Try(ctx context.Context, program string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, append(flags(program), "true")...)
	cmd.WaitDelay = time.Second
	said, err := cmd.CombinedOutput()
	if hasSucceeded := err == nil || errors.Is(err, exec.ErrWaitDelay); !hasSucceeded {
		return fmt.Errorf("%s has failed: %s", program, cmp.Or(strings.Join(strings.Fields(string(said)), " "), err.Error()))
	}
	return nil
}

// Hold is a hold on sleep. Its zero value holds nothing. It is not safe for concurrent use.
type Hold struct {
	// The two overlap, because a machine that has long been idle goes to sleep in any gap.
	current, previous run
}

// run is one start of the program. Its zero value is a run that has ended.
type run struct {
	stop    context.CancelFunc
	ended   chan error // gets the result of the program
	started time.Time
}

// Keep starts a result of [Program], which ends after limit at the latest. It does nothing while the last one
// runs and has more than half of its time left. Keep returns an error if the program cannot be started, or if
// the last one has failed.
func (h *Hold) Keep(ctx context.Context, lookup searchpath.Lookup, program string, limit time.Duration) (err error) {
	age := time.Since(h.current.started)
	if !h.current.goesOn() {
		if failed := h.current.end(); failed != nil && age < limit {
			err = fmt.Errorf("%s has failed: %w", program, failed)
		}
	} else if age < limit/2 {
		return nil
	}

	ctx, stop := context.WithCancel(ctx)
	cmd := lookup.Command(ctx, program, arguments(program, limit)...)
	_, failed := cmd.StdinPipe() // it stays open until Wait returns
	if failed == nil {
		failed = cmd.Start()
	}
	if failed != nil {
		stop()
		return failed
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	_ = h.previous.end() // another has taken its place
	h.previous, h.current = h.current, run{stop: stop, ended: ended, started: time.Now()}
	return err
}

// Release lets the machine sleep again.
func (h *Hold) Release() {
	_, _ = h.current.end(), h.previous.end() // the programs are killed, so errors are expected
}

func (r *run) goesOn() bool { return r.stop != nil && len(r.ended) == 0 }

// end ends the program, and returns its result.
func (r *run) end() error {
	if r.stop == nil {
		return nil
	}
	r.stop()
	r.stop = nil
	return <-r.ended
}

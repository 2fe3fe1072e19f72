// Package process inspects, starts and ends processes on this machine, and recognizes those of
// hosts. Start with [OfHost] in process.go. The other files implement it for each operating system.
package process

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Process is a process of this machine.
type Process struct {
	ID, Parent int
	Args       []string
	Folder     string // working directory; empty if it is unknown
	Terminal   string // the path of the terminal that it reads; empty for none
	Started    time.Time
}

// OfHost returns the host process that has started this process. knownPID is its id, or 0 if that
// is unknown. OfHost then searches the ancestors for one that looks like the host, and falls back
// to the nearest one that is not a shell.
func OfHost(agentHost host.Host, knownPID int) Process {
	if knownPID != 0 {
		p, _ := Of(knownPID)
		p.ID = knownPID
		return p
	}
	fallback := Process{ID: os.Getppid()}
	for p, ok := Of(fallback.ID); ok; p, ok = Of(p.Parent) {
		if p.Is(agentHost) {
			return p
		}
		if fallback.Args == nil && !p.isIntermediary() {
			fallback = p
		}
	}
	return fallback
}

// isIntermediary reports whether a process only runs a hook on behalf of its host, as a shell or
// the hook runner gaff does. On Windows that includes tundish, which stays the parent of
// tundish-net.
func (p Process) isIntermediary() bool {
	onWindows := []string{"powershell", "pwsh", "cmd.exe", "bash.exe", "tundish.exe"}
	isShell := slices.Contains(p.Args, "-c") || win.Is && slices.ContainsFunc(onWindows, p.runs)
	return isShell || p.runs("gaff")
}

// runs reports whether a process runs the named program, directly or as a script of node. The
// file's name may have a suffix, as in codex-x86_64 or gemini.js. The suffix must not begin with a
// letter, so pipenv does not match pi.
func (p Process) runs(program string) bool {
	for _, arg := range p.Args {
		if name := filepath.Base(arg); name != "node" && name != "node.exe" && !strings.HasPrefix(arg, "-") {
			suffix, found := strings.CutPrefix(name, program)
			next, _ := utf8.DecodeRuneInString(suffix)
			return program != "" && found && !unicode.IsLetter(next)
		}
	}
	return false
}

// Is reports whether the process runs the program of agentHost, judging by its command line.
func (p Process) Is(agentHost host.Host) bool { return p.runs(agentHost.Sessions.ShortName) }

// HasArg reports whether any of the given flags or subcommands is among the arguments. The value of
// a flag, such as the name of a profile or a folder, does not count as a subcommand.
func (p Process) HasArg(words []string) bool {
	takeValue := []string{"-p", "--profile", "-C", "--cd", "--add-dir", "-m", "--model", "--agent", "resume", "fork"}
	for i := 1; i < len(p.Args); i++ {
		word, _, _ := strings.Cut(p.Args[i], "=")
		isValue := !strings.HasPrefix(word, "-") && slices.Contains(takeValue, p.Args[i-1])
		if slices.Contains(words, word) && !isValue {
			return true
		}
	}
	return false
}

// IsServer reports whether a process runs many sessions of a host.
func (p Process) IsServer(agentHost host.Host) bool {
	return agentHost.Sessions.ShortName == "" || p.Is(agentHost) && p.HasArg(agentHost.Sessions.ServerArgs)
}

// IsBatch reports whether a process is a run of the host that nobody attends.
func (p Process) IsBatch(agentHost host.Host) bool {
	if agentHost.Sessions.BatchArgs == nil || !p.Is(agentHost) || p.IsServer(agentHost) {
		return false
	}
	return p.Terminal == "" || p.HasArg(agentHost.Sessions.BatchArgs)
}

// IsInteractive reports whether a process shows a session of the host in a terminal.
func (p Process) IsInteractive(agentHost host.Host) bool {
	return p.Is(agentHost) && !p.IsServer(agentHost) && !p.IsBatch(agentHost)
}

// Role returns the TUNDISH_AS of a process. known is false if the system does not expose its
// environment.
func (p Process) Role() (name string, known bool) { return p.Variable(host.NameVariable) }

// Variable is like Role, for any variable with which the process was started.
func (p Process) Variable(name string) (value string, known bool) {
	entries := environment(p.ID)
	for _, entry := range entries {
		if value, ok := strings.CutPrefix(entry, name+"="); ok {
			return value, true
		}
	}
	return "", len(entries) > 0
}

// Kill ends a process at once, even if it is stopped. It does nothing for one in another container.
func Kill(id int) {
	if id <= 1 {
		return
	}
	if p, err := os.FindProcess(id); err == nil {
		_ = p.Kill() // it may have ended meanwhile
		_ = p.Release()
	}
}

// Now reads the clocks by which the progress of background processes is judged.
func Now() session.Instant {
	return session.Instant{Unix: time.Now().Unix(), Awake: int64(awake().Seconds())}
}

package session

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/agent"
)

// process is a process of this machine.
type process struct {
	id, parent int
	args       []string
	folder     string // working directory; empty if it is unknown
	terminal   string // the path of the terminal that it reads; empty for none
	started    time.Time
}

// hostProcess returns the process of the host that has started this one. told is its id, or
// 0 if that is unknown. If no ancestor looks like the host, it is the first that is no shell.
func hostProcess(host agent.Host, told int) process {
	if told != 0 {
		p, _ := processOf(told)
		p.id = told
		return p
	}
	first := process{id: os.Getppid()}
	for p, ok := processOf(first.id); ok; p, ok = processOf(p.parent) {
		if p.is(host) {
			return p
		}
		if first.args == nil && !p.runs("gaff") && !slices.Contains(p.args, "-c") {
			first = p
		}
	}
	return first
}

// runs reports whether a process is a program of that name, or node with such a script.
func (p process) runs(program string) bool {
	for _, arg := range p.args {
		if name := filepath.Base(arg); name != "node" && !strings.HasPrefix(arg, "-") {
			return program != "" && strings.HasPrefix(name, program)
		}
	}
	return false
}

func (p process) is(host agent.Host) bool { return p.runs(host.Sessions.Short) }

// has reports whether one of some flags or subcommands is among the arguments. The name of a
// profile or a folder is neither.
func (p process) has(words []string) bool {
	valued := []string{"-p", "--profile", "-C", "--cd", "--add-dir", "-m", "--model", "--agent", "resume", "fork"}
	for i := 1; i < len(p.args); i++ {
		if word, _, _ := strings.Cut(p.args[i], "="); slices.Contains(words, word) && (word[0] == '-' || !slices.Contains(valued, p.args[i-1])) {
			return true
		}
	}
	return false
}

// serves reports whether a process runs many sessions of a host.
func (p process) serves(host agent.Host) bool {
	return host.Sessions.Short == "" || p.is(host) && p.has(host.Sessions.Server)
}

// batch reports whether a process is a run of the host that nobody attends.
func (p process) batch(host agent.Host) bool {
	return host.Sessions.Batch != nil && p.is(host) && !p.serves(host) && (p.terminal == "" || p.has(host.Sessions.Batch))
}

// interactive reports whether a process shows a session of the host in a terminal.
func (p process) interactive(host agent.Host) bool {
	return p.is(host) && !p.serves(host) && !p.batch(host)
}

// key returns the key of the session that a process runs in a folder.
func (p process) key(host agent.Host, folder string) string {
	key := host.Name + "-" + strconv.Itoa(p.id)
	if p.serves(host) {
		key += "-" + hash(folder)
	}
	return key
}

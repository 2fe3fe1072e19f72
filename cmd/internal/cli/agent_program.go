package cli

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/syspath"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// AgentCommand returns how the commands in texts for an agent begin. It is like CommandLine, but has the
// program's path if the agent's shell may not find tundish by its name (HOOK-7.2). h is the host whose hook
// is running, or the zero value in the agent's shell itself.
func (env *Env) AgentCommand(h host.Host) string {
	return shell.CallAt(cmp.Or(programPathFor(h), inbox.Program), env.GlobalFlags())
}

// MailCommand is like AgentCommand, for mail of at most maxBytes. The --db and --config are needed there,
// because the agent's reply would otherwise go to another database (HOOK-7). If the result would take more
// than a quarter of maxBytes, it returns "tundish --db …", which does nothing until the agent fills in the
// database.
func (env *Env) MailCommand(h host.Host, maxBytes int) string {
	if program := env.AgentCommand(h); len(program) <= maxBytes/4 {
		return program
	}
	return inbox.Program + " --db …"
}

// PutOnShellPath adds the folder of tundish to the PATH of an agent's shell that lacks it, if its host allows
// that. Commands without a path then work too, such as those in the user's instructions (HOOK-7.2).
func (env *Env) PutOnShellPath(h host.Host) {
	program := programPathFor(h)
	if program == "" || win.Is { // there, the shell spells folders differently
		return
	}
	if err := h.ExtendShellPath(shell.Quote(filepath.Dir(program)), env.Getenv); err != nil {
		env.Note("%v", err)
	}
}

// programPathFor returns the path of tundish, or "" if the shell of a host's agent finds it by its name. It
// also returns "" if this program was renamed, or tundish-net is installed alone.
func programPathFor(h host.Host) string {
	sharesPath := !h.LoginShell || win.Is
	if _, err := exec.LookPath(inbox.Program); err == nil && sharesPath {
		return ""
	}
	// Unlike os.Executable, this keeps the links in the hook's path, which init --allow has permitted.
	self, err := exec.LookPath(os.Args[0])
	if err == nil {
		self, err = syspath.Abs(self)
	}
	if name := strings.TrimSuffix(filepath.Base(self), ".exe"); err != nil || strings.TrimSuffix(name, "-net") != inbox.Program {
		return ""
	}
	program := shell.ProgramBeside(self)
	if _, err := exec.LookPath(program); err != nil {
		return ""
	}
	return program
}

package host

import (
	"errors"
	"io/fs"
	"os"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// ownerVariable is the environment variable that records which agent a shell belongs to. Its value
// is NAME@PID, with the agent's name and the process id of its host.
const ownerVariable = "TUNDISH_SESSION"

// InheritsName reports whether the host with the given process id was started from another agent's
// shell, and has merely inherited name from that shell's environment (SES-6).
func InheritsName(name string, process int, getenv func(string) string) bool {
	owner, found := strings.CutPrefix(getenv(ownerVariable), name+"@")
	return found && owner != strconv.Itoa(process)
}

// TellShell writes the agent's name into the environment of its session's shell, so that messages from
// there have the right sender (NAME-4). It does nothing unless the host has a file for that; see
// Host.EnvFileVariable.
func (h Host) TellShell(name string, getenv func(string) string) error {
	if process, err := strconv.Atoi(getenv(h.Sessions.ProcessVariable)); err == nil {
		name += " " + ownerVariable + "=" + name + "@" + strconv.Itoa(process)
	}
	return h.export(NameVariable, name, getenv)
}

// ExtendShellPath adds a folder, which the caller has quoted, to the end of the PATH in the session's shell. It
// does nothing unless the host has a file for that.
func (h Host) ExtendShellPath(quotedFolder string, getenv func(string) string) error {
	return h.export("PATH", `"$PATH":`+quotedFolder, getenv)
}

// export appends an assignment to the file that the session's shell reads, unless it is in effect there.
// value is in the shell's syntax.
func (h Host) export(variable, value string, getenv func(string) string) error {
	if h.EnvFileVariable == "" || getenv(h.EnvFileVariable) == "" {
		return nil
	}

	path, set := getenv(h.EnvFileVariable), "export "+variable+"="
	text, err := os.ReadFile(path)
	if err != nil && !os.IsNotExist(err) {
		return ioError("the environment of the session cannot be read", err)
	}

	line := set + value + "\n"
	if last := strings.LastIndex(string(text), set); last >= 0 && strings.HasPrefix(string(text[last:]), line) {
		return nil
	}
	if len(text) > 0 && text[len(text)-1] != '\n' {
		line = "\n" + line
	}

	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err == nil {
		_, err = file.WriteString(line)
		if closed := file.Close(); err == nil {
			err = closed
		}
	}
	if err != nil {
		return ioError("the environment of the session cannot be changed", err)
	}
	return nil
}

// ioError returns the error for a failed operation on a file.
func ioError(what string, err error) error {
	code := domain.IO
	if errors.Is(err, fs.ErrPermission) {
		code = domain.Denied
	}
	return &domain.Error{Code: code, Text: what, Err: err}
}

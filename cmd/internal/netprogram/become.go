package netprogram

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// callerVersionVariable is the environment variable in which tundish passes its version to
// tundish-net.
const callerVersionVariable = "TUNDISH_CALLER_VERSION"

// howToInstall is the remedy where tundish-net is missing or has another version.
const howToInstall = "install both programs of one version: from a package, or with go install ./cmd/... in a clone"

// Become replaces this process with tundish-net. version is the version of this program, which
// tundish-net compares with its own. find searches the PATH. Become returns only on failure, or with the
// child's exit code on systems that cannot replace a process.
func Become(version string, args []string, find func(program string) (string, error)) (code int, err error) {
	self, err := os.Executable()
	if err != nil {
		self = "tundish"
	}
	if path, err := filepath.EvalSymlinks(self); err == nil {
		self = path
	}
	path, err := findNetProgram(self, find)
	if err != nil {
		return 0, err
	}
	return replace(path, args, append(os.Environ(), callerVersionVariable+"="+version))
}

// CheckCaller returns an error if tundish-net was started by a tundish of another version.
func CheckCaller(version string) error {
	caller, called := os.LookupEnv(callerVersionVariable)
	if !called || caller == version {
		return os.Unsetenv(callerVersionVariable) // so that programs that we start do not inherit it
	}
	path, err := os.Executable()
	if err != nil {
		path = "tundish-net"
	}
	return &domain.Error{
		Code:   domain.IO,
		Text:   "tundish " + caller + " needs tundish-net of its own version, and " + path + " has " + version,
		Remedy: howToInstall,
	}
}

// findNetProgram returns the path of tundish-net. self is the path of this program. It first tries
// self with "-net" appended, and then searches PATH. It skips a candidate that is the same file as
// self, because this program would then restart itself forever.
func findNetProgram(self string, find func(string) (string, error)) (string, error) {
	extension := ""
	if runtime.GOOS == "windows" {
		extension = ".exe"
	}
	beside := strings.TrimSuffix(self, extension) + "-net" + extension
	isUsable := func(path string, err error) bool {
		isFound := path != "" && (err == nil || errors.Is(err, exec.ErrDot))
		return isFound && !isSameFile(path, self)
	}
	if path, err := exec.LookPath(beside); isUsable(path, err) {
		return path, nil
	}
	if path, err := find("tundish-net"); isUsable(path, err) {
		return path, nil
	}
	return "", &domain.Error{
		Code:   domain.IO,
		Text:   "this command needs the program tundish-net: there is neither " + beside + " nor tundish-net on PATH",
		Remedy: howToInstall,
	}
}

func isSameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}

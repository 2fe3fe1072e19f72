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

// callerVersionVariable holds the version of the tundish that became tundish-net.
const callerVersionVariable = "TUNDISH_CALLER_VERSION"

// howToInstall is the remedy where tundish-net is missing or has another version.
const howToInstall = "install both programs of one version: from a package, or with go install github.com/tundish-go/tundish/cmd/...@latest"

// Become runs tundish-net in the place of this program, which has a version. It
// returns only if that fails, or where a process cannot become another program.
func Become(version string, args []string) (code int, err error) {
	own, err := os.Executable()
	if err != nil {
		own = "tundish"
	}
	if path, err := filepath.EvalSymlinks(own); err == nil {
		own = path
	}
	path, err := findNetProgram(own)
	if err != nil {
		return 0, err
	}
	return replace(path, args, append(os.Environ(), callerVersionVariable+"="+version))
}

// CheckCaller refuses to go on for a tundish of another version.
func CheckCaller(version string) error {
	caller, called := os.LookupEnv(callerVersionVariable)
	if !called || caller == version {
		return os.Unsetenv(callerVersionVariable) // what a worker starts is no caller
	}
	path, err := os.Executable()
	if err != nil {
		path = "tundish-net"
	}
	return &domain.Error{
		Code: domain.IO, Text: "tundish " + caller + " needs tundish-net of its own version, and " + path + " has " + version, Remedy: howToInstall,
	}
}

// findNetProgram looks for tundish-net beside this program, under its name with -net added,
// and then on PATH. One that is this program itself would call itself for ever.
func findNetProgram(own string) (string, error) {
	extension := ""
	if runtime.GOOS == "windows" {
		extension = ".exe"
	}
	beside := strings.TrimSuffix(own, extension) + "-net" + extension
	for _, name := range []string{beside, "tundish-net"} {
		path, err := exec.LookPath(name)
		if (err == nil || errors.Is(err, exec.ErrDot)) && !isSameFile(path, own) {
			return path, nil
		}
	}
	return "", &domain.Error{
		Code: domain.IO, Text: "this command needs the program tundish-net: there is neither " + beside + " nor tundish-net on PATH",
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

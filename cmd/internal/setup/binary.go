package setup

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// hookBinary returns the path of the program that hooks will run. It prefers the path under which
// that program is found on the PATH, because such a path survives most upgrades.
func (d Deps) hookBinary() (string, error) {
	self, err := d.Executable()
	if err != nil {
		return "", &domain.Error{Code: domain.IO, Text: "the path of this program is not known", Err: err}
	}
	if err := rejectCachedBinary(self); err != nil {
		return "", err
	}

	name, suffix := "tundish", ""
	if _, database, err := d.Database.Configuration(); err == nil && address.Is(database) {
		name = "tundish-net" // otherwise tundish would have to start tundish-net for each pull
	}
	if strings.HasSuffix(self, ".exe") {
		suffix = ".exe"
	}
	if filepath.Base(self) != name+suffix {
		self = filepath.Join(filepath.Dir(self), name+suffix)
	}

	if _, err := os.Stat(self); err != nil {
		return "", &domain.Error{
			Code: domain.Invalid, Text: "the hook needs the program " + self + ", which does not exist", Err: err, Remedy: "install the program under the name " + name,
		}
	}

	for _, folder := range filepath.SplitList(d.Getenv("PATH")) {
		path := filepath.Join(folder, name+suffix)
		if filepath.IsAbs(folder) && SameFile(path, self) && !inVersionedFolder(path) {
			return path, nil
		}
	}
	return stablePath(self), nil
}

// rejectCachedBinary returns an error for a program in the cache of uvx or npx, because those caches are
// emptied from time to time.
func rejectCachedBinary(program string) error {
	install := ""
	for folder := range strings.SplitSeq(filepath.ToSlash(program), "/") {
		switch {
		case folder == "_npx":
			install = "npm install -g instead of npx"
		case strings.HasPrefix(folder, "archive-v"), strings.HasPrefix(folder, "environments-v"):
			install = "uv tool install instead of uvx"
		}
	}
	if install == "" {
		return nil
	}
	return &domain.Error{
		Code: domain.Invalid, Text: "the hook would run " + program + ", which is in a cache that gets emptied",
		Remedy: "use " + install + ", and then run tundish init again",
	}
}

// inVersionedFolder reports whether a version manager or a package manager has put a program into a
// folder that the next upgrade replaces.
func inVersionedFolder(program string) bool {
	return regexp.MustCompile(`/v?\d+\.\d+[^/]*/|^/nix/store/|/fnm_multishells/`).MatchString(filepath.ToSlash(program))
}

// stablePath returns a path to a program that survives an upgrade (SES-16). It prefers a link to the
// current version, and then a version manager's shim, which is slower. If there is neither, it returns
// program.
func stablePath(program string) string {
	for _, link := range [][2]string{
		{`/v?\d+\.\d+[^/]*/`, "/latest/"}, {`/v?\d+\.\d+[^/]*/`, "/current/"}, {`/Cellar/([^/]+)/[^/]+/`, "/opt/$1/"},
	} {
		path := regexp.MustCompile(link[0]).ReplaceAllString(filepath.ToSlash(program), link[1])
		if !inVersionedFolder(path) && SameFile(path, program) {
			return filepath.FromSlash(path)
		}
	}
	if manager, _, ok := strings.Cut(program, "/installs/"); ok {
		shim := filepath.Join(manager, "shims", filepath.Base(program))
		if _, err := os.Stat(shim); err == nil {
			return shim
		}
	}
	return program
}

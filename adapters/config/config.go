// Package config reads tundish's configuration file, which specifies where the database is, how long queues keep their
// items, and the settings for the outbox, webhooks, the poller and notifications.
//
// To read the source, start with keys.go, which lists the keys. The code in value.go parses the YAML and builds errors
// that identify the file, line and key, and sources.go reads sources.yml in the same way.
//
// This package is not covered by the guides and may change in any release.
package config

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

const (
	// DefaultDatabase is the database path if neither a flag nor the configuration names one (CFG-2).
	DefaultDatabase = "~/.local/state/tundish/tundish.db"

	defaultFile  = "~/.config/tundish/config.yml"
	maxFileBytes = 1 << 20 // far more than anybody writes by hand
)

// Config holds the settings from a configuration file. The zero value means that nothing is set, as if there were no
// file (CFG-2).
type Config struct {
	// Database is the path of the database, or the address of a server. Empty means the default. A relative path in the
	// file is resolved against the file's directory, so it is relative only if the file's own path is. The path may
	// contain "..", so resolve it only with package syspath.
	Database string
	// Password is the password that was in the server's address. It is removed from Database.
	Password string
	// ContainerOnly is the user's promise that the database is opened only from inside a container, and never from the
	// machine that runs the container. It allows changes to a database in a directory that Docker Desktop or virtiofs
	// shares with that machine (STO-5).
	ContainerOnly bool
	// NoLastWords indicates that last_words is false, so an agent's last message is neither stored nor shown (SEE-6).
	NoLastWords bool
	// Queues holds the retention limits of the queues that the file lists.
	Queues map[string]inbox.Retention
	Outbox Outbox
	Listen Listen
	Watch  Watch
	Notify Notify
	// Warnings describe settings that are valid but may not do what their author intended.
	Warnings []string
}

// Retention returns the retention limits for a queue. A queue that is listed in the file has only the limits given
// there, and any other queue has the defaults (CFG-2).
func (c *Config) Retention(queue string) inbox.Retention {
	if limits, listed := c.Queues[queue]; listed {
		return limits
	}
	return inbox.DefaultRetention()
}

// File returns the path of the file that [Load] would read for the given path. An empty path selects the default file,
// and a leading ~/ is expanded.
func File(path string, home func() (string, error)) (string, error) {
	return UnderHome(cmp.Or(path, defaultFile), home)
}

// Load reads the configuration. An empty path means the default file, which need not exist. Any other file must exist
// (CFG-2). The home function is called only if a path begins with ~/ (CFG-1). Errors are *domain.Error values.
func Load(path string, home func() (string, error)) (Config, error) {
	file, err := File(path, home)
	if err != nil {
		return Config{}, err
	}

	text, mode, err := readFile(file)
	absent := errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
	switch {
	case err == nil && len(text) > maxFileBytes:
		return Config{}, value{file: file}.errorf("the file is longer than %d bytes, which is too long for a configuration", maxFileBytes)
	case err == nil:
		return parse(file, text, mode, home)
	case absent && path == "":
		return Config{}, nil
	case absent:
		if err := address.CheckSpelling(path, file); err != nil {
			return Config{}, &domain.Error{Code: domain.Invalid, Text: "the configuration cannot be read", Err: err}
		}
		return Config{}, &domain.Error{
			Code: domain.Invalid, Text: "the configuration cannot be read: " + file + " does not exist", Remedy: "create it, or name none to use the default one",
		}
	case errors.Is(err, fs.ErrPermission): // it may hold limits of retention, so the defaults will not do
		return Config{}, &domain.Error{
			Code: domain.IO, Text: "the configuration cannot be read", Err: err,
			Remedy: `give this user access, or name another file with --config or the library's config option; the line "format: 1" is enough`,
		}
	}
	return Config{}, &domain.Error{Code: domain.IO, Text: "the configuration cannot be read", Err: err}
}

// parse reads the text of a configuration. File is its path, for errors and for relative paths, and
// mode is its file mode.
func parse(file string, text []byte, mode fs.FileMode, home func() (string, error)) (c Config, err error) {
	root, err := parseDocument(file, text)
	if err == nil {
		root.warnings = &c.Warnings
		err = root.read(c.keys(home))
	}
	if err == nil && root.child("format").isNull() {
		err = root.Wrong("format", "the format is missing; the first line of the file must be format: 1")
	}
	if err == nil {
		err = c.checkPasswordIsPrivate(root, mode)
	}
	c.Outbox.value = root.child("outbox")
	return c, addFormatHint(addInvisibleCharacterHint(err, text), text)
}

// addFormatHint spares the author of a new file a second refusal, after they have corrected another fault.
func addFormatHint(err error, text []byte) error {
	refusal, ok := errors.AsType[*domain.Error](err)
	if ok && !strings.Contains(string(text), "format") && !strings.Contains(err.Error(), "format: 1") {
		refusal.Remedy = strings.TrimPrefix(refusal.Remedy+"; also add the first line format: 1", "; ")
	}
	return err
}

// readFile returns the content and the mode of a file. It reads one byte more than maxFileBytes, so
// that the caller can detect a file that is too long.
func readFile(path string) ([]byte, fs.FileMode, error) {
	file, err := home.Open(path)
	if err != nil {
		return nil, 0, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	if info.IsDir() {
		return nil, 0, fmt.Errorf("%s is a folder, not a configuration file", path)
	}
	text, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	return text, info.Mode(), err
}

// databasePath checks and resolves the value of the key database, if it is a path (CFG-3).
func databasePath(text, file string, home func() (string, error)) (string, error) {
	switch {
	case text == "":
		return "", errors.New("the path is empty; name a file, or leave the key out")
	case strings.HasPrefix(text, ":memory:"):
		return "", errors.New(":memory: would be lost at once; name a file")
	case strings.ContainsRune(text, 0):
		return "", errors.New("the path contains a NUL character")
	case text == "~":
		return "", errors.New("~ is a folder; name a file, such as ~/tundish.db")
	}

	path, err := locate(text, file, home)
	if err != nil {
		return "", err
	}
	return path, address.CheckPath(text, path)
}

// resolvePath checks and resolves the path of any other file that the configuration names.
func resolvePath(text, file string, home func() (string, error)) (string, error) {
	path, err := locate(text, file, home)
	if err != nil {
		return "", err
	}
	return path, address.CheckSpelling(text, path)
}

// locate returns the file to which a path in the configuration file leads. It expands ~/, and takes a
// relative path as relative to the file's folder.
func locate(text, file string, home func() (string, error)) (string, error) {
	if strings.HasPrefix(text, "~/") || filepath.IsAbs(text) {
		return UnderHome(text, home)
	}
	folder, _ := filepath.Split(file)
	return syspath.Join(folder, text), nil
}

// Package config reads tundish's configuration file: where the database is, what each
// queue keeps, and what the outbox does. The file keys.go lists the keys.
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
)

const (
	// DefaultDatabase is where the database is when nothing says otherwise (CFG-2).
	DefaultDatabase = "~/.local/state/tundish/tundish.db"

	defaultFile  = "~/.config/tundish/config.yml"
	maxFileBytes = 1 << 20 // a configuration is written by hand
)

// Config is a configuration. The zero value means that nothing is set, as without a file
// (CFG-2).
type Config struct {
	// Database is the path from the file: absolute, or relative to the working
	// directory when the file's own path is. It may also be the address of a server.
	// Empty means the default.
	Database string
	// Password was in the address, and is not in Database.
	Password string
	// ContainerOnly says that a container's host never opens the database (STO-5).
	ContainerOnly bool
	// Queues has the queues that the file lists.
	Queues map[string]inbox.Retention
	Outbox Outbox
	Listen Listen
	Watch  Watch
	Notify Notify
}

// Retention returns the limits of a queue. A queue in the file has only the limits that
// are there (CFG-2).
func (c *Config) Retention(queue string) inbox.Retention {
	if limits, listed := c.Queues[queue]; listed {
		return limits
	}
	return inbox.DefaultRetention()
}

// File returns the file that Load reads for a path.
func File(path string, home func() (string, error)) (string, error) {
	return UnderHome(cmp.Or(path, defaultFile), home)
}

// Load reads the configuration. An empty path means the default file, which need not
// exist. Any other file must exist (CFG-2). Home is called only if a path begins with ~/
// (CFG-1). Errors are *domain.Error values.
func Load(path string, home func() (string, error)) (Config, error) {
	file, err := File(path, home)
	if err != nil {
		return Config{}, err
	}
	text, mode, err := readFile(file)
	absent := errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
	switch {
	case err == nil && len(text) > maxFileBytes:
		return Config{}, value{file: file}.errorf("the file is longer than %d bytes; a configuration is not", maxFileBytes)
	case err == nil:
		return parse(file, text, mode, home)
	case absent && path == "":
		return Config{}, nil
	case absent:
		return Config{}, &domain.Error{
			Code: domain.Invalid, Text: "the configuration cannot be read: " + file + " does not exist", Remedy: "create it or leave --config out",
		}
	}
	return Config{}, &domain.Error{Code: domain.IO, Text: "the configuration cannot be read", Err: err}
}

func parse(file string, text []byte, mode fs.FileMode, home func() (string, error)) (c Config, err error) {
	root, err := parseDocument(file, text)
	if err == nil {
		err = root.read(c.keys(home))
	}
	if err == nil && root.child("format").isNull() {
		err = root.Wrong("format", "the format is missing; the first line of the file must be format: 1")
	}
	if err == nil {
		err = c.checkPasswordIsPrivate(root, mode)
	}
	c.Outbox.value = root.child("outbox")
	return c, addInvisibleCharacterHint(err, text)
}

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

// databasePath returns the path in a text of the file (CFG-3).
func databasePath(text, file string, home func() (string, error)) (string, error) {
	switch {
	case address.CheckPath(text) != nil:
		return "", address.CheckPath(text)
	case text == "":
		return "", errors.New("the path is empty; name a file, or leave the key out")
	case strings.HasPrefix(text, ":memory:"):
		return "", errors.New(":memory: would be lost at once; name a file")
	case strings.ContainsRune(text, 0):
		return "", errors.New("the path contains a NUL character")
	case text == "~":
		return "", errors.New("~ is a folder; name a file, such as ~/tundish.db")
	}
	return resolvePath(text, file, home)
}

// resolvePath returns the path in a text of the file. A relative path begins in the folder
// of the configuration.
func resolvePath(text, file string, home func() (string, error)) (string, error) {
	switch {
	case strings.HasPrefix(text, "~/"):
		return UnderHome(text, home)
	case Unexpanded(text) != nil:
		return "", Unexpanded(text)
	case filepath.IsAbs(text):
		return text, nil
	}
	return filepath.Join(filepath.Dir(file), text), nil
}

// Unexpanded returns an error for a path with a part that only a shell expands, such as
// $HOME or ~ann. It would become the name of a folder. tundish does not expand it either,
// because a hook has another environment than the user's shell, and would use another
// database (CFG-3).
func Unexpanded(path string) error {
	for i, part := range strings.Split(filepath.ToSlash(path), "/") {
		if startsWithShellVariable(part) || i == 0 && len(part) > 1 && part[0] == '~' && part != path {
			return fmt.Errorf("%s is not expanded; write the folder's own path, or ~/ for your home folder", part)
		}
	}
	return nil
}

// startsWithShellVariable reports whether a name begins like a variable of a shell.
func startsWithShellVariable(name string) bool {
	if len(name) < 2 || name[0] != '$' {
		return false
	}
	c := name[1]
	return c == '{' || c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

package admincmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/syspath"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// writeFile creates a file that only its owner can read, and calls write to fill it. The file
// appears under its name only once it is complete and on disk (CARE-9).
func writeFile(env *cli.Env, path string, replace bool, write func(io.Writer) error) error {
	if err := checkWritable(env, path, replace); err != nil {
		return err
	}

	file, err := atomicfile.Create(path, atomicfile.Options{Replace: replace, LinkBeside: env.Database})
	if err != nil {
		return fileError("written", path, err)
	}
	defer file.Discard()

	if err = write(file); err == nil {
		err = file.Commit()
	}
	if errors.Is(err, fs.ErrExist) {
		return fileExistsError(path)
	}
	if errors.As(err, new(*fs.PathError)) || errors.As(err, new(*os.LinkError)) {
		return fileError("written", path, err)
	}
	return err
}

// checkWritable returns an error if path belongs to the database, or holds something that must not
// be replaced.
func checkWritable(env *cli.Env, path string, replace bool) error {
	if isReservedBySQLite(env, path) {
		return cli.Usage("name another file", "%s is a name that the database uses itself", win.Quote(path))
	}

	info, err := os.Stat(path)
	if err != nil {
		return nil // the caller finds out when it creates the file
	}
	for _, suffix := range []string{"", "-wal", "-shm"} {
		if own, err := os.Stat(env.Database + suffix); err == nil && os.SameFile(own, info) {
			return cli.Usage("name another file", "%s belongs to the database itself", win.Quote(path))
		}
	}

	switch {
	case !info.Mode().IsRegular():
		return cli.Usage("name a file", "%s is not a regular file", win.Quote(path))
	case !replace:
		return fileExistsError(path)
	}
	return nil
}

func fileExistsError(path string) error {
	return cli.Usage("name another file, or replace it with --force", "%s exists", win.Quote(path))
}

// isReservedBySQLite reports whether path is the name of one of the database's side files. SQLite
// would delete a file with that name, or read it as its own.
func isReservedBySQLite(env *cli.Env, path string) bool {
	database, err := filepath.EvalSymlinks(env.Database)
	if err != nil {
		database = env.Database
	}
	rest, ours := strings.CutPrefix(filepath.Base(path), filepath.Base(database))
	isSideFile := rest == "-wal" || rest == "-shm" || rest == "-journal"
	if !ours || !isSideFile {
		return false
	}
	folder, err := os.Stat(syspath.Dir(path))
	own, ownErr := os.Stat(syspath.Dir(database))
	return err == nil && ownErr == nil && os.SameFile(folder, own)
}

// fileError returns an error such as "the file PATH cannot be written", which wraps the innermost
// cause of err. participle is the last word of that text, such as "read" or "written".
func fileError(participle, path string, err error) error {
	code := domain.IO
	if errors.Is(err, fs.ErrPermission) {
		code = domain.Denied
	}
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			break
		}
		err = inner
	}
	return &domain.Error{
		Code:   code,
		Text:   fmt.Sprintf("the file %s cannot be %s", win.Quote(path), participle),
		Remedy: "check its folder and disk, or name another file",
		Err:    err,
	}
}

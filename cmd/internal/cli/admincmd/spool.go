package admincmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
)

// writeViaTempFile calls write with a temporary file, and then copies that file to out. A slow
// reader of out, such as a pager, therefore does not block the database (VIEW-12).
func writeViaTempFile(env *cli.Env, out io.Writer, write func(io.Writer) error) error {
	database := env.LocalPath(env.Database)
	file, err := atomicfile.Create(database, atomicfile.Options{}) // beside the database, where there is likely to be room
	if err != nil {
		file, err = atomicfile.Create(filepath.Join(os.TempDir(), "tundish"), atomicfile.Options{})
	}
	if err != nil {
		return fileError("created", database+".part", err)
	}
	defer file.Discard()
	_ = os.Remove(file.Name()) // an open file needs no name, and nothing is left after a kill

	buffer := bufio.NewWriterSize(file, 64<<10)
	if err = write(buffer); err == nil {
		err = buffer.Flush()
	}
	if err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err == nil {
		err = copyVisible(env, out, file)
	}

	if errors.As(err, new(*fs.PathError)) {
		return fileError("used", file.Name(), err)
	}
	return err
}

// copyVisible copies lines of JSON to out. If standard output is a terminal, it escapes the
// characters that could control the terminal (CMD-5).
func copyVisible(env *cli.Env, out io.Writer, from io.Reader) error {
	if !cli.IsTerminal(env.Stdout) {
		_, err := io.Copy(out, from)
		return err
	}
	lines := bufio.NewScanner(from)
	lines.Buffer(nil, math.MaxInt)
	for lines.Scan() {
		if _, err := fmt.Fprintf(out, "%s\n", env.EscapeJSON(lines.Bytes())); err != nil {
			return err
		}
	}
	return lines.Err()
}

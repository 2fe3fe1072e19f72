package records

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// Creating a symbolic link requires a privilege on Windows, so there a link is a plain file that
// holds the target.

// link creates a symbolic link at path that points to text. On Windows, it creates a plain file
// that contains text instead. It fails if path exists.
func link(text, path string) error {
	if !win.Is {
		return os.Symlink(text, path)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

// linkText returns the text of a link, or "".
func linkText(path string) string {
	if win.Is {
		return readText(path)
	}
	text, _ := os.Readlink(path)
	return text
}

// followLink returns a path that opens the target of a link.
func followLink(path string) string {
	if !win.Is {
		return path
	}
	if text := linkText(path); text != "" {
		return filepath.Join(filepath.Dir(path), text)
	}
	return ""
}

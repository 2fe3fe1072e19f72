package stdio

import (
	"bytes"
	"fmt"
	"io"
	"os"

	"github.com/tundish-go/tundish/domain"
)

// ReadSecret returns the text of a file, without what editors add: a byte order mark and
// surrounding white space (IN-1). It fails if the file is longer than maxBytes. Its errors never
// show any of the text.
func ReadSecret(path string, maxBytes int) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, int64(maxBytes)+1))
	if err != nil {
		return "", err
	}
	if len(text) > maxBytes {
		return "", &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("%s is longer than %d bytes", path, maxBytes), Remedy: "check that it is the right file"}
	}
	if err := domain.CheckEncoding(path, text); err != nil {
		return "", err
	}
	return string(bytes.TrimSpace(domain.TrimBOM(text))), nil
}

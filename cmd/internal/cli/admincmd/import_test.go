package admincmd

import (
	"io"
	"os"
	"strings"
	"testing"
)

// Rules: WIN-6.1
func TestWindowsKeepsNoCopyOfAnImportedStream(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp)

	stream, err := newReplayableStream(io.NopCloser(strings.NewReader("private mail")), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(stream); err != nil || string(text) != "private mail" {
		t.Errorf("read %q, %v", text, err)
	}
	if err := stream.Close(); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
		t.Errorf("the temporary folder has %v, %v", left, err)
	}
}

//go:build unix

package notifier

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// The child holds a FIFO open, so reading that ends only when the child does.
// Rules: NOTIFY-4.2
func TestAStoppedCommandLeavesNoChildren(t *testing.T) {
	folder := t.TempDir()
	if err := syscall.Mkfifo(filepath.Join(folder, "fifo"), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, timeOut := context.WithCancel(t.Context())
	defer timeOut()
	ended := make(chan error)
	go func() {
		ended <- Run(ctx, searchpath.Lookup{}, []string{"sh", "-c", "(sleep 30; echo survived) >fifo & wait"}, folder, "tundish: text", "")
	}()
	fifo, err := os.Open(filepath.Join(folder, "fifo"))
	if err != nil {
		t.Fatal(err)
	}
	defer fifo.Close()

	timeOut()
	if err := <-ended; err == nil {
		t.Error("the command counts as successful")
	}
	if said, err := io.ReadAll(fifo); err != nil || len(said) > 0 {
		t.Errorf("the child has written %q, %v", said, err)
	}
}

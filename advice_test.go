package tundish_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish"
)

// Rules: SURE-7.1
func TestARefusedBackupAdvisesInGo(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	box, err := tundish.Open(ctx, tundish.Options{Database: filepath.Join(dir, "t.db"), NoConfig: true})
	if err != nil {
		t.Fatal(err)
	}
	defer box.Close()
	if _, err := box.Publish(ctx, tundish.Message{Queue: "q", Payload: []byte("1")}); err != nil {
		t.Fatal(err)
	}
	backup := filepath.Join(dir, "backup.db")
	if _, err := box.Backup(ctx, backup, false); err != nil {
		t.Fatal(err)
	}
	if _, err := box.Backup(ctx, backup, false); !strings.HasSuffix(fmt.Sprint(err), "pass true for replace") {
		t.Errorf("got %v, want advice for Go", err)
	}
}

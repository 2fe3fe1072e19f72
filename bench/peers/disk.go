//go:build unix

package main

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// describeFileSystem says whether a folder's file system has a journal, which affects how long a sync takes.
func describeFileSystem(ctx context.Context, dir string) string {
	out, _ := exec.CommandContext(ctx, "findmnt", "--noheadings", "--output", "FSTYPE,MAJ:MIN", "--target", dir).Output()
	words := strings.Fields(string(out))
	if len(words) != 2 {
		return "an unknown file system"
	}
	kind, deviceNumber := words[0], words[1]
	device, _ := os.Readlink("/sys/dev/block/" + deviceNumber)
	switch task, err := os.ReadFile("/sys/fs/ext4/" + filepath.Base(device) + "/journal_task"); {
	case err != nil:
		return kind
	case bytes.HasPrefix(task, []byte("<none>")):
		return kind + " without a journal"
	}
	return kind + " with a journal"
}

// growLog commits JSON until a new log has reached its full size of about 4 MiB, and is reused. A growing file
// is slower to sync, so a short round would otherwise measure mostly what a service sees only at its start.
func growLog(commit func(filler []byte) error) error {
	filler := []byte(`"` + strings.Repeat("x", 64<<10) + `"`)
	for range 80 {
		if err := commit(filler); err != nil {
			return err
		}
	}
	return nil
}

package git

import (
	"context"
	"path/filepath"
	"strings"
)

// Origins returns what the clones of a worktree's repository have in common: its first commit, and the address of the
// remote origin. Each is empty if git cannot tell. This reads commits, so it is not for hooks.
func Origins(ctx context.Context, worktree string) (firstCommit, origin string) {
	firstCommit, _ = run(ctx, worktree, "rev-list", "--first-parent", "--max-parents=0", "HEAD", "--")
	origin, _ = run(ctx, worktree, "config", "--get", "remote.origin.url")
	origin = strings.TrimPrefix(origin, "file://")
	if filepath.IsAbs(origin) {
		origin = Resolve(origin)
	}
	return firstCommit, origin
}

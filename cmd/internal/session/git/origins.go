package git

import (
	"context"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// Origins returns what the clones of a worktree's repository have in common: its first commit, and the address of the
// remote origin. Each is empty if git cannot tell. This reads commits, so it is not for hooks.
func Origins(ctx context.Context, lookup searchpath.Lookup, worktree string) (firstCommit, origin string) {
	firstCommit, _ = run(ctx, lookup, worktree, "rev-list", "--first-parent", "--max-parents=0", "HEAD", "--")
	origin, _ = run(ctx, lookup, worktree, "config", "--get", "remote.origin.url")
	origin = strings.TrimPrefix(origin, "file://")
	if filepath.IsAbs(origin) {
		origin = Resolve(origin)
	}
	return firstCommit, origin
}

package worktree

import (
	"context"
	"fmt"
)

// gitVersion is 100 times the major version of git, plus the minor one.
type gitVersion int

const (
	oldestVersion  gitVersion = 222 // it has added branch --show-current
	hookRunVersion gitVersion = 236
)

func (v gitVersion) String() string { return fmt.Sprintf("%d.%d", v/100, v%100) }

// checkVersion refuses a git that is missing or too old (WORK-8.17).
func (w *Worktree) checkVersion(ctx context.Context) error {
	output, err := w.output(ctx, call{args: []string{"version"}, folder: w.Folder})
	if err != nil {
		return newRefusal("--commit needs git", err, "install it, or leave out --commit")
	}

	var major, minor gitVersion
	_, err = fmt.Sscanf(output, "git version %d.%d", &major, &minor)
	w.version = 100*major + minor
	if isKnown := err == nil; isKnown && w.version < oldestVersion {
		return newRefusal(fmt.Sprintf("--commit needs git %s or newer, but this is %s", oldestVersion, w.version), nil, "install a newer git, or leave out --commit")
	}
	return nil
}

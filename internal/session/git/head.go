package git

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/session"
)

// PushOfHead returns the commit of a folder, and the branch to which it was pushed last. If git has
// logged no such push today, that is the branch to which it would be pushed.
func PushOfHead(ctx context.Context, folder string) (push session.Push, wasLogged bool, err error) {
	folder, _ = filepath.Abs(folder) // without a working folder, git fails
	if push.Commit, err = run(ctx, folder, "rev-parse", "--verify", "HEAD"); err != nil {
		return push, false, &domain.Error{Code: domain.NotFound, Text: "there is no commit in " + folder, Err: err, Remedy: "run this in the folder that you have pushed from"}
	}
	for _, made := range logged(Worktree(folder), time.Now().Add(-24*time.Hour)) {
		if made.Commit != push.Commit {
			continue
		}
		if push.Upstream, err = onRemote(ctx, folder, made.Remote, made.Branch); err == nil {
			return push, true, nil
		}
	}
	if push.Upstream, err = UpstreamOf(ctx, folder); err != nil {
		err = &domain.Error{Code: domain.NotFound, Text: "the commit in " + folder + " is on no branch of a server", Err: errors.Unwrap(err), Remedy: "push it to GitHub first"}
	}
	return push, false, err
}

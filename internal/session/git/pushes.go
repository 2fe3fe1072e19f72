package git

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/domain/session"
)

const remoteLogs = "logs/refs/remotes"

// entry is a line in the log of a reference.
type entry struct {
	commit, message string
	at              int64 // Unix second
}

func (e entry) isPush() bool { return e.message == "update by push" }

// logOf returns the last entries of a log, the newest first.
func logOf(path string) (entries []entry) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	tail := make([]byte, min(32<<10, info.Size()))
	_, _ = file.ReadAt(tail, info.Size()-int64(len(tail))) // what was not read has no entries
	for _, line := range slices.Backward(strings.Split(string(tail), "\n")) {
		head, message, _ := strings.Cut(line, "\t")
		if fields := strings.Fields(head); len(fields) > 4 { // old, new, author, time and zone
			at, _ := strconv.ParseInt(fields[len(fields)-2], 10, 64)
			entries = append(entries, entry{fields[1], message, at})
		}
	}
	return entries
}

// pushedFrom reports whether a local branch was pushed to one such as origin/fix. It was not if it
// has only taken its commits from there.
func pushedFrom(folder, local, tracked string) bool {
	common := commonFolder(Worktree(folder))
	own := logOf(filepath.Join(common, "logs", heads, local))
	return slices.ContainsFunc(logOf(filepath.Join(common, remoteLogs, tracked)), func(push entry) bool {
		return push.isPush() && slices.ContainsFunc(own, func(e entry) bool {
			taken := strings.HasPrefix(e.message, "pull") || strings.HasPrefix(e.message, "rebase") || strings.Contains(e.message, tracked)
			return e.commit == push.commit && (e.at < push.at || e.at == push.at && !taken)
		})
	})
}

// Find returns the worktree that a path in a command leads to from the first of some folders where
// it leads to one, or "". A host may tell the shell's folder after the command, so the first
// folder itself counts too.
func Find(path, home string, folders ...string) string {
	for _, prefix := range []string{"~", "$HOME", "${HOME}"} {
		if rest, ok := strings.CutPrefix(path, prefix); ok {
			path = home + rest
		}
	}
	for _, folder := range folders {
		for _, at := range []string{from(folder, path), folder} {
			if _, err := os.Stat(at); err == nil && filepath.IsAbs(at) {
				if worktree := Worktree(at); Stamp([]string{filepath.Join(gitFolder(worktree), "HEAD")}) != "" {
					return worktree
				}
			}
		}
	}
	return ""
}

// Pushes returns the branches that a command has pushed from a worktree since some time.
func Pushes(ctx context.Context, worktree string, c session.PushCommand, since time.Time) (all []session.Push, err error) {
	pushed := logged(worktree, c, since)
	if len(pushed) == 0 {
		pushed = unlogged(ctx, worktree, c)
	}
	remotes := map[string]session.Upstream{}
	for _, p := range pushed {
		up, known := remotes[p.remote]
		if !known {
			if up, err = onRemote(ctx, worktree, p.remote, ""); err != nil && !errors.Is(err, ErrNoServer) {
				return all, err
			}
			remotes[p.remote] = up
		}
		if up.Branch = p.branch; up.Repo != "" {
			all = append(all, session.Push{Upstream: up, Commit: p.commit, Named: c.Names(p.branch)})
		}
	}
	return all, nil
}

type push struct{ remote, branch, commit string }

// logged returns the pushes of a command that are in git's logs.
func logged(worktree string, c session.PushCommand, since time.Time) (all []push) {
	root, head := filepath.Join(commonFolder(worktree), remoteLogs), logOf(filepath.Join(gitFolder(worktree), "logs/HEAD"))
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, file fs.DirEntry, err error) error { // it fails if there are none
		if err != nil || file.IsDir() {
			return err
		}
		if info, err := file.Info(); err == nil && !info.ModTime().Before(since) {
			remote, branch, _ := strings.Cut(name, "/")
			log := logOf(filepath.Join(root, name))
			i := slices.IndexFunc(log, entry.isPush)
			if i >= 0 && log[i].at >= since.Unix() && c.Made(branch, slices.ContainsFunc(head, func(e entry) bool { return e.commit == log[i].commit })) {
				all = append(all, push{remote, branch, log[i].commit})
			}
		}
		return nil
	})
	return all
}

// unlogged returns the branches of a command for which git keeps no log: in a shallow clone, with
// a reftable, or after a push to an address. If there is a log, the push has changed nothing.
func unlogged(ctx context.Context, worktree string, c session.PushCommand) (all []push) {
	branches := c.Branches
	if c.Head {
		if head, err := run(ctx, worktree, "symbolic-ref", "HEAD"); err == nil {
			branches = append(branches, session.Refspec{Branch: strings.TrimPrefix(head, heads)})
		}
	}
	remote := cmp.Or(c.Remote, "origin")
	for _, b := range branches {
		if _, err := run(ctx, worktree, "check-ref-format", heads+b.Branch); err != nil {
			continue
		}
		if b.OrTag {
			if _, err := run(ctx, worktree, "show-ref", "--verify", heads+b.Branch); err != nil {
				continue
			}
		}
		if logOf(filepath.Join(commonFolder(worktree), remoteLogs, remote, b.Branch)) == nil {
			all = append(all, push{remote: remote, branch: b.Branch})
		}
	}
	return all
}

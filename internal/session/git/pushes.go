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
	"github.com/tundish-go/tundish/internal/lib/win"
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

// find returns the worktree that a path in a command leads to from one of some folders, or "". A
// host may tell the shell's folder after the command, so at last the folders themselves count.
func find(path, home string, folders ...string) string {
	for _, prefix := range []string{"~", "$HOME", "${HOME}"} {
		if rest, ok := strings.CutPrefix(path, prefix); ok {
			path = home + rest
		}
	}
	if win.Is && len(path) > 2 && path[0] == '/' && path[2] == '/' { // Git Bash has /c/src for C:/src
		path = path[1:2] + ":" + path[2:]
	}
	for _, path := range []string{path, ""} {
		for _, folder := range folders {
			at := from(folder, path)
			if _, err := os.Stat(at); err == nil && filepath.IsAbs(at) && Stamp([]string{filepath.Join(gitFolder(Worktree(at)), "HEAD")}) != "" {
				return Worktree(at)
			}
		}
	}
	return ""
}

// Pushes returns the branches that a call has pushed. start is the folder in which its session
// began. With onlyLogged, it starts git only if it finds one.
func Pushes(ctx context.Context, call session.Call, home, start string, onlyLogged bool) (all []session.Push, err error) {
	for _, line := range call.Lines {
		for _, command := range session.PushCommands(line) {
			since := call.Since
			if command.Any { // it would take the user's own pushes too
				since = max(since, call.Likely)
			}
			if worktree := find(command.Folder, home, call.Folder, start); worktree != "" {
				pushes, failed := pushesOf(ctx, worktree, command, time.Unix(since, 0), onlyLogged)
				all, err = append(all, pushes...), errors.Join(err, failed)
			}
		}
	}
	return all, err
}

func pushesOf(ctx context.Context, worktree string, c session.PushCommand, since time.Time, onlyLogged bool) (all []session.Push, err error) {
	made := c.Made(logged(worktree, since))
	if len(made) == 0 && !onlyLogged {
		made = unlogged(ctx, worktree, c)
	}
	remotes := map[string]session.Upstream{}
	for _, push := range made {
		up, known := remotes[push.Remote]
		if !known {
			if up, err = onRemote(ctx, worktree, push.Remote, ""); err != nil && !errors.Is(err, ErrNoServer) {
				return all, err
			}
			remotes[push.Remote] = up
		}
		if up.Branch = push.Branch; up.Repo != "" {
			all = append(all, session.Push{Upstream: up, Commit: push.Commit, Evidence: c.Evidence(push)})
		}
	}
	return all, nil
}

// logged returns the last push of each branch since some time, the newest first.
func logged(worktree string, since time.Time) (all []session.Logged) {
	root, head := filepath.Join(commonFolder(worktree), remoteLogs), logOf(filepath.Join(gitFolder(worktree), "logs/HEAD"))
	written := map[session.Logged]time.Time{}                                                  // finer than the seconds in the log
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, file fs.DirEntry, err error) error { // it fails if there are none
		if err != nil || file.IsDir() {
			return err
		}
		if info, err := file.Info(); err == nil && !info.ModTime().Before(since) {
			log := logOf(filepath.Join(root, name))
			if i := slices.IndexFunc(log, entry.isPush); i >= 0 && log[i].at >= since.Unix() {
				push := session.Logged{Commit: log[i].commit, FromHere: slices.ContainsFunc(head, func(e entry) bool { return e.commit == log[i].commit })}
				push.Remote, push.Branch, _ = strings.Cut(name, "/")
				all, written[push] = append(all, push), info.ModTime()
			}
		}
		return nil
	})
	slices.SortFunc(all, func(a, b session.Logged) int { return written[b].Compare(written[a]) })
	return all
}

// unlogged returns the branches of a command whose pushes git would not log: in a shallow clone,
// with a reftable, or to an address. These count even if the push has failed.
func unlogged(ctx context.Context, worktree string, c session.PushCommand) (all []session.Logged) {
	remote, branches := cmp.Or(c.Remote, "origin"), c.Branches
	fetched, _ := run(ctx, worktree, "config", "--get-all", "remote."+remote+".fetch") // an address has none
	if Stamp([]string{filepath.Join(commonFolder(worktree), "logs")}) == "" {
		fetched = ""
	}
	if strings.Contains(fetched, heads+"*:") {
		return nil
	}
	if head, err := run(ctx, worktree, "symbolic-ref", "HEAD"); err == nil && c.Head {
		branches = append(branches, session.Refspec{Branch: strings.TrimPrefix(head, heads)})
	}
	for _, b := range branches {
		_, err := run(ctx, worktree, "check-ref-format", heads+b.Branch)
		if err == nil && b.OrTag { // unlike show-ref, rev-parse does not read the commit
			_, err = run(ctx, worktree, "rev-parse", "--verify", heads+b.Branch)
		}
		if err == nil && !strings.Contains(fetched, heads+b.Branch+":") {
			all = append(all, session.Logged{Remote: remote, Branch: b.Branch})
		}
	}
	return all
}

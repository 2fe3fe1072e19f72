// Package git reads what sessions need from a repository: its worktrees, the branch that a push
// would write, and the pushes that were made. It reads git's files directly, and runs git only
// where they are not enough. Start with [UpstreamOf] in git.go, and [Repository.Pushes] in logs.go.
package git

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Resolve returns a path without symbolic links. The last parts of the path need not exist.
func Resolve(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(Resolve(parent), filepath.Base(path))
	}
	return path
}

// Worktree is like ProjectRoot, but resolves symbolic links first.
func Worktree(folder string) string { return ProjectRoot(Resolve(folder)) }

// ProjectRoot returns the root of the worktree that contains a folder, or the folder itself if
// there is none. An empty .git, which sandboxes leave behind, does not count as a worktree.
func ProjectRoot(folder string) string {
	for at := folder; ; at = filepath.Dir(at) {
		if isWorktree(at) {
			return at
		}
		if at == filepath.Dir(at) {
			return folder
		}
	}
}

func isWorktree(folder string) bool {
	_, err := os.Stat(filepath.Join(gitFolder(folder), "HEAD"))
	return err == nil
}

// firstLine returns the first line of one of git's small files, or "".
func firstLine(path string) string {
	text, _ := readTail(path, 8<<10)
	line, _, _ := strings.Cut(text, "\n")
	return strings.TrimSpace(line)
}

// absoluteFrom resolves a relative path against a folder. It returns an absolute path unchanged.
func absoluteFrom(folder, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return syspath.Clean(syspath.Join(folder, path))
}

// gitFolder returns where git keeps the HEAD of a worktree.
func gitFolder(worktree string) string {
	folder := filepath.Join(worktree, ".git")
	if linked, ok := strings.CutPrefix(firstLine(folder), "gitdir: "); ok {
		return absoluteFrom(worktree, linked)
	}
	return folder
}

// commonFolder returns where git keeps what all worktrees of a repository share.
func commonFolder(worktree string) string {
	own := gitFolder(worktree)
	return absoluteFrom(own, firstLine(filepath.Join(own, "commondir")))
}

// CheckedOut returns the branch of a worktree without running git, or "" if it is on none.
func CheckedOut(worktree string) string { return branchOf(gitFolder(worktree)) }

// branchOf is like CheckedOut, but takes the folder in which git keeps the worktree's HEAD.
func branchOf(folder string) string {
	branch, ok := strings.CutPrefix(firstLine(filepath.Join(folder, "HEAD")), "ref: refs/heads/")
	if !ok || branch == ".invalid" { // the references are in a reftable
		return branchToReturnTo(folder)
	}
	return branch
}

// branchToReturnTo returns the branch from which a rebase or a bisect has detached HEAD for a while, or "" (SES-9.24).
func branchToReturnTo(folder string) string {
	for _, state := range []string{"rebase-merge", "rebase-apply"} {
		if branch, ok := strings.CutPrefix(firstLine(filepath.Join(folder, state, "head-name")), heads); ok {
			return branch
		}
	}
	start := firstLine(filepath.Join(folder, "BISECT_START"))
	if isCommit := len(start) >= 40 && strings.Trim(start, "0123456789abcdef") == ""; isCommit {
		return ""
	}
	return start
}

// UpstreamFiles returns the files on which the result of UpstreamOf depends.
func UpstreamFiles(worktree, home string) []string {
	own := gitFolder(worktree)
	rare := []string{filepath.Join(own, "config.worktree"), filepath.Join(own, "reftable/tables.list"), filepath.Join(home, ".config/git/config")}
	return append(slices.DeleteFunc(rare, func(path string) bool { return Fingerprint([]string{path}) == "" }),
		filepath.Join(own, "HEAD"), filepath.Join(commonFolder(worktree), "config"), filepath.Join(home, ".gitconfig"))
}

// Fingerprint returns a text that changes whenever one of the files does.
func Fingerprint(paths []string) string {
	var stamp []byte
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			stamp = strconv.AppendInt(strconv.AppendInt(stamp, info.ModTime().UnixNano(), 36), info.Size(), 36)
		}
	}
	return string(stamp)
}

// UpstreamOf returns the branch that git push would write to in a folder. If git push has no
// target, it returns the branch with the local name on origin (SES-9).
func UpstreamOf(ctx context.Context, lookup searchpath.Lookup, folder string) (session.Upstream, error) {
	head, err := run(ctx, lookup, folder, "symbolic-ref", "HEAD")
	if err != nil {
		head = branchToReturnTo(gitFolder(ProjectRoot(folder)))
	}
	if head == "" {
		err = cmp.Or(err, errors.New("git symbolic-ref HEAD has printed nothing"))
		return session.Upstream{}, &domain.Error{Text: "--here finds no branch", Err: err, Remedy: "run it in the working folder of a repository, with a branch checked out"}
	}
	settings, err := readSettings(ctx, lookup, folder)
	if err != nil {
		return session.Upstream{}, &domain.Error{Text: "--here cannot read the settings of git", Err: err}
	}
	local := strings.TrimPrefix(head, heads)
	remote, branch := pushTarget(local, settings, func(remote, branch string) bool { return wasPushedTo(folder, local, remote+"/"+branch) })
	return upstreamOnRemote(ctx, lookup, folder, remote, branch)
}

// readSettings returns the values of those settings that decide where a push goes, by their keys.
func readSettings(ctx context.Context, lookup searchpath.Lookup, folder string) (map[string][]string, error) {
	const keys = `^(branch\..*\.(remote|pushremote|merge)|push\.default|remote\.(pushdefault|.*\.(push|fetch|url)))$`
	listed, err := run(ctx, lookup, folder, "config", "--get-regexp", keys)
	if err != nil && !exited(err, 1) { // 1: there are none
		return nil, err
	}
	settings := map[string][]string{}
	for line := range strings.Lines(listed) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		settings[key] = append(settings[key], value)
	}
	return settings, nil
}

// upstreamOnRemote returns the server and the repository of a branch on a remote. remote is a name
// or an address.
func upstreamOnRemote(ctx context.Context, lookup searchpath.Lookup, folder, remote, branch string) (_ session.Upstream, err error) {
	address := remote // gh pr checkout stores the address of a fork in place of a name
	if repositoryName(remote) == "" {
		address, err = run(ctx, lookup, folder, "remote", "get-url", "--push", "--", remote)
	}
	repository := repositoryName(address)
	if repository == "" {
		if err == nil || exited(err, 2) { // 2: there is no such remote
			err = fmt.Errorf("%w as the remote %s", ErrNoServer, remote[strings.LastIndexByte(remote, '@')+1:]) // cut off any token at the start of an address
		}
		return session.Upstream{}, &domain.Error{Text: "--here finds no repository on a server", Err: err, Remedy: "add a remote named origin"}
	}
	return session.Upstream{Server: serverOf(address), Repo: repository, Branch: branch}, nil
}

// ErrNoServer says that a remote is missing, or is a local folder.
var ErrNoServer = errors.New("no server is set")

const heads = "refs/heads/"

// pushTarget returns the remote and the branch to which git push would send a local branch, given
// git's settings. If the local branch tracks a remote branch with another name, that branch is the
// target if push.default says so, or if wasPushed reports an earlier push to it.
func pushTarget(local string, settings map[string][]string, wasPushed func(remote, branch string) bool) (remote, branch string) {
	last := func(key string) string {
		if values := settings[key]; len(values) > 0 {
			return values[len(values)-1]
		}
		return ""
	}

	fetchRemote := last("branch." + local + ".remote")
	remote = cmp.Or(last("branch."+local+".pushremote"), last("remote.pushdefault"), fetchRemote, "origin")
	for _, refspec := range settings["remote."+remote+".push"] {
		source, target, _ := strings.Cut(strings.ReplaceAll(strings.TrimPrefix(refspec, "+"), heads, ""), ":")
		prefix, isPattern := strings.CutSuffix(source, "*")
		rest, hasPrefix := strings.CutPrefix(local, prefix)
		matchesLocal := hasPrefix && (isPattern || rest == "")
		if source == "HEAD" || matchesLocal {
			return remote, cmp.Or(strings.Replace(target, "*", rest, 1), local)
		}
	}

	upstream, tracks := strings.CutPrefix(last("branch."+local+".merge"), heads)
	mode := last("push.default")
	keepsName := mode == "current" || mode == "matching"
	followsUpstream := mode == "upstream" || mode == "tracking"
	switch {
	case remote == ".": // the branch tracks another local branch
	case remote != fetchRemote || upstream == local || keepsName:
		return remote, local
	case tracks && (followsUpstream || wasPushed(remote, upstream)):
		return remote, upstream
	}
	return "origin", local
}

// repositoryName returns the path of a remote on its server, such as me/app for
// git@github.com:me/app.git. It returns "" for a local path.
func repositoryName(address string) string {
	_, path, remote := strings.Cut(address, "://")
	if remote {
		_, path, remote = strings.Cut(path, "/")
	} else if host, rest, ok := strings.Cut(address, ":"); ok && !strings.Contains(host, "/") && filepath.VolumeName(address) == "" {
		path, remote = rest, true
	}
	path = strings.TrimSuffix(strings.Trim(path, "/"), ".git")
	if !remote || !strings.Contains(path, "/") || strings.HasPrefix(address, "file:") {
		return ""
	}
	if strings.ContainsAny(path, "@?#") || hasControl(address) { // it may have a part of a password, or break a line of a record
		return ""
	}
	return path
}

// serverOf returns the server of an address for which repositoryName finds a name.
func serverOf(address string) string {
	if strings.HasPrefix(address, "http://") || strings.HasPrefix(address, "https://") {
		address = strings.ToLower(address)
	}
	if _, rest, ok := strings.Cut(address, "://"); ok {
		address = rest
	}
	address, _, _ = strings.Cut(address, "/")
	host, _, _ := strings.Cut(address[strings.LastIndexByte(address, '@')+1:], ":")
	return host // the case is kept, because it matters in an SSH alias
}

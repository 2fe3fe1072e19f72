package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// Worktree is ProjectRoot without symbolic links.
func Worktree(folder string) string { return ProjectRoot(resolve(folder)) }

// ProjectRoot returns the root of the worktree around a folder, or the folder itself. An empty
// .git, as sandboxes leave behind, makes no worktree.
func ProjectRoot(folder string) string {
	for at := folder; ; at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(gitFolder(at), "HEAD")); err == nil {
			return at
		}
		if at == filepath.Dir(at) {
			return folder
		}
	}
}

// firstLine returns the first line of one of git's small files, or "".
func firstLine(path string) string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > 8<<10 {
		return ""
	}
	text, _ := os.ReadFile(path)
	line, _, _ := strings.Cut(string(text), "\n")
	return strings.TrimSpace(line)
}

// from returns a path that may be relative to a folder.
func from(folder, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(folder, path)
}

// gitFolder returns where git keeps the HEAD of a worktree.
func gitFolder(worktree string) string {
	folder := filepath.Join(worktree, ".git")
	if linked, ok := strings.CutPrefix(firstLine(folder), "gitdir: "); ok {
		return from(worktree, linked)
	}
	return folder
}

// checkedOut returns the branch of a worktree without asking git, or "" if HEAD names none.
func checkedOut(worktree string) string {
	branch, ok := strings.CutPrefix(firstLine(filepath.Join(gitFolder(worktree), "HEAD")), "ref: refs/heads/")
	if !ok || branch == ".invalid" { // the references are in a reftable
		return ""
	}
	return branch
}

// gitFiles returns the files on which the result of UpstreamOf depends.
func gitFiles(worktree, home string) []string {
	own := gitFolder(worktree)
	rare := []string{filepath.Join(own, "config.worktree"), filepath.Join(own, "reftable/tables.list"), filepath.Join(home, ".config/git/config")}
	return append(slices.DeleteFunc(rare, func(path string) bool { return stampOf([]string{path}) == "" }),
		filepath.Join(own, "HEAD"), filepath.Join(from(own, firstLine(filepath.Join(own, "commondir"))), "config"), filepath.Join(home, ".gitconfig"))
}

// stampOf returns a text that changes whenever one of the files does.
func stampOf(paths []string) string {
	var stamp []byte
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			stamp = strconv.AppendInt(strconv.AppendInt(stamp, info.ModTime().UnixNano(), 36), info.Size(), 36)
		}
	}
	return string(stamp)
}

// Upstream is a branch on a server.
type Upstream struct {
	Host   string // as in the remote's address, such as github.com; without the port
	Repo   string // such as me/app
	Branch string
}

// UpstreamOf returns the branch that git push would write to in a folder. Where it would write
// nowhere, that is the local name on origin (SES-9).
func UpstreamOf(ctx context.Context, folder string) (Upstream, error) {
	head, err := git(ctx, folder, "symbolic-ref", "HEAD")
	if err != nil {
		return Upstream{}, &domain.Error{Text: "--here finds no branch", Err: err, Remedy: "run it in the working folder of a repository, with a branch checked out"}
	}
	settings := map[string][]string{}
	listed, err := git(ctx, folder, "config", "--get-regexp", `^(branch\..*\.(remote|pushremote|merge)|push\.default|remote\.(pushdefault|.*\.push))$`)
	if err != nil && !exited(err, 1) { // 1: there are none
		return Upstream{}, &domain.Error{Text: "--here cannot read the settings of git", Err: err}
	}
	for line := range strings.Lines(listed) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		settings[key] = append(settings[key], value)
	}
	remote, branch := pushedTo(strings.TrimPrefix(head, heads), settings)
	address := remote // gh pr checkout stores the address of a fork in place of a name
	if repositoryOf(remote) == "" {
		address, err = git(ctx, folder, "remote", "get-url", "--push", "--", remote)
	}
	repository := repositoryOf(address)
	if repository == "" {
		if err == nil || exited(err, 2) { // 2: there is no such remote
			err = fmt.Errorf("%w as the remote %s", errNoServer, remote)
		}
		return Upstream{}, &domain.Error{Text: "--here finds no repository on a server", Err: err, Remedy: "add a remote named origin"}
	}
	return Upstream{Host: hostOf(address), Repo: repository, Branch: branch}, nil
}

var errNoServer = errors.New("no server is set")

func exited(err error, code int) bool {
	failed, ok := errors.AsType[*exec.ExitError](err)
	return ok && failed.ExitCode() == code
}

const heads = "refs/heads/"

// pushedTo applies the rules of git push to its settings.
func pushedTo(local string, settings map[string][]string) (remote, branch string) {
	last := func(key string) string {
		if values := settings[key]; len(values) > 0 {
			return values[len(values)-1]
		}
		return ""
	}
	fetched := last("branch." + local + ".remote")
	remote = cmp.Or(last("branch."+local+".pushremote"), last("remote.pushdefault"), fetched, "origin")
	for _, refspec := range settings["remote."+remote+".push"] {
		source, target, _ := strings.Cut(strings.ReplaceAll(strings.TrimPrefix(refspec, "+"), heads, ""), ":")
		prefix, pattern := strings.CutSuffix(source, "*")
		if rest, ok := strings.CutPrefix(local, prefix); source == "HEAD" || ok && (pattern || rest == "") {
			return remote, cmp.Or(strings.Replace(target, "*", rest, 1), local)
		}
	}
	upstream, tracks := strings.CutPrefix(last("branch."+local+".merge"), heads)
	switch mode := last("push.default"); {
	case remote == ".":
	case remote != fetched || upstream == local || mode == "current" || mode == "matching":
		return remote, local
	case tracks && (mode == "upstream" || mode == "tracking"):
		return remote, upstream
	}
	return "origin", local
}

// git runs a command of git that only reads references or settings. These start no program
// that the repository names.
func git(ctx context.Context, folder string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "git", append([]string{"-C", folder}, args...)...)
	cmd.WaitDelay = 200 * time.Millisecond // the child of a wrapper may keep the pipes
	out, err := cmd.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok && len(failed.Stderr) > 0 {
		first, _, _ := strings.Cut(string(failed.Stderr), "\n")
		err = fmt.Errorf("%s (%w)", strings.TrimPrefix(first, "fatal: "), err)
	}
	return strings.TrimSpace(string(out)), err
}

// repositoryOf is the path of a remote on its server, such as me/app of
// git@github.com:me/app.git. It is empty for a local path.
func repositoryOf(address string) string {
	_, path, remote := strings.Cut(address, "://")
	if remote {
		_, path, remote = strings.Cut(path, "/")
	} else if host, rest, ok := strings.Cut(address, ":"); ok && !strings.Contains(host, "/") {
		path, remote = rest, true
	}
	path = strings.TrimSuffix(strings.Trim(path, "/"), ".git")
	if !remote || !strings.Contains(path, "/") || strings.HasPrefix(address, "file:") {
		return ""
	}
	return path
}

// hostOf returns the server of an address for which repositoryOf finds a path.
func hostOf(address string) string {
	if _, rest, ok := strings.Cut(address, "://"); ok {
		address = rest
	}
	address, _, _ = strings.Cut(address, "/")
	host, _, _ := strings.Cut(address[strings.LastIndexByte(address, '@')+1:], ":")
	return strings.ToLower(host)
}

package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/internal/lib/capture"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// The limits of a command (SRC-5.2).
const (
	commandTime    = time.Minute
	maxOutputBytes = 16 << 20
)

// runCommand runs the source's command in the home folder, with empty input and without a shell. Its errors name
// no argument, because those may be secret.
func (r *Runner) runCommand(ctx context.Context) ([]byte, error) {
	guarded := r.newGuard()
	searchPath := guarded.searchPath()
	program, err := guarded.findProgram(r.Source.Command[0], searchPath)
	if err != nil {
		return nil, err
	}
	name := filepath.Base(r.Source.Command[0])
	ctx, cancel := context.WithTimeoutCause(ctx, commandTime, fmt.Errorf("%s was stopped after a minute", name))
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	stdout := &limitedBuffer{onOverflow: func() { stop(fmt.Errorf("%s was stopped after it had printed 16 MiB", name)) }}
	stderr := capture.NewTail()
	cmd := exec.CommandContext(ctx, program, r.Source.Command[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = r.tracker.sessions.Home, stdout, io.MultiWriter(stderr, r.stderrCopy)
	cmd.Env = append(cmd.Environ(), "PATH="+cmp.Or(strings.Join(searchPath, string(os.PathListSeparator)), os.DevNull)) // an empty PATH is relative
	err = child.Capture(cmd, time.Second, func() error { return process.RunInGroup(cmd, r.noteCommand) })
	r.noteCommand(0)
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case cmd.ProcessState == nil:
		return nil, fmt.Errorf("%s cannot be started: %w", name, err)
	case !cmd.ProcessState.Success():
		return nil, errors.New(strings.TrimSuffix(fmt.Sprintf("%s ended with %s: %s", name, cmd.ProcessState, stderr.LastLine()), ": "))
	}
	return stdout.kept, nil // also if it has left a child behind, such as a shared connection of ssh
}

// limitedBuffer is a writer that keeps up to maxOutputBytes.
type limitedBuffer struct {
	kept       []byte
	onOverflow func()
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if len(b.kept)+len(p) > maxOutputBytes {
		b.onOverflow()
		return 0, io.ErrShortWrite
	}
	b.kept = append(b.kept, p...)
	return len(p), nil
}

// noteCommand writes into the source's lock file which process runs its command. The id 0 stands for none.
func (r *Runner) noteCommand(id int) {
	if r.lock == nil {
		return
	}
	_ = r.lock.Truncate(0) // on failure, a command may outlive a killed run
	if id != 0 {
		_, _ = r.lock.WriteAt(fmt.Appendln(nil, id, process.StartTime(id)), 0) // likewise
	}
}

// killOrphan kills the command that a killed run has left behind, with its children.
func killOrphan(lock *os.File) {
	var id int
	var startTime string
	if _, err := fmt.Fscanln(lock, &id, &startTime); err == nil && process.StartTime(id) == startTime {
		process.KillGroup(id)
	}
}

// guard holds the folders in which a sandboxed command could replace a program (SRC-5.3).
type guard map[string]os.FileInfo

// newGuard leaves out a folder in which such a command could edit sources.yml anyway.
func (r *Runner) newGuard() guard {
	sessions, g := r.tracker.sessions, guard{}
	folders := []string{filepath.Dir(sessions.Database)}
	for _, s := range sessions.Living() {
		folders = append(folders, s.Folder)
	}
	for _, folder := range folders {
		if info, err := os.Stat(folder); err == nil && !leadsThrough(r.file.Path, info, 0) {
			g[folder] = info
		}
	}
	return g
}

// folderOnWayTo returns a guarded folder that a path leads through, or "".
func (g guard) folderOnWayTo(path string) string {
	for _, folder := range slices.Sorted(maps.Keys(g)) {
		if leadsThrough(path, g[folder], 0) {
			return folder
		}
	}
	return ""
}

// searchPath returns the entries of PATH that are neither relative nor guarded.
func (g guard) searchPath() (folders []string) {
	for _, entry := range filepath.SplitList(os.Getenv("PATH")) {
		if entry = filepath.Clean(entry); filepath.IsAbs(entry) && g.folderOnWayTo(entry) == "" {
			folders = append(folders, entry)
		}
	}
	return folders
}

// findProgram returns the path of the program that a command's first word names, unless that is guarded.
func (g guard) findProgram(word string, searchPath []string) (string, error) {
	path, err := exec.LookPath(word) // if searchPath lacks the program, this says why
	for _, folder := range searchPath {
		if found, missing := exec.LookPath(filepath.Join(folder, word)); missing == nil && !filepath.IsAbs(word) {
			path, err = found, nil
			break
		}
	}
	if failure, ok := errors.AsType[*exec.Error](err); ok {
		if first, _, hasSpace := strings.Cut(word, " "); hasSpace {
			return "", fmt.Errorf("there is no program %q; put commas between the words of the command", first+" …")
		}
		return "", fmt.Errorf("the program %s cannot be run: %w; install it, or write its whole path", word, failure.Err)
	}
	if folder := g.folderOnWayTo(path); folder != "" {
		return "", fmt.Errorf("the program %s is in %s, where agents can change it; use a copy outside that folder", path, folder)
	}
	return path, err
}

// leadsThrough reports whether a folder is on the way to a file, even by a symbolic link. depth counts the links
// that have led to path.
func leadsThrough(path string, folder os.FileInfo, depth int) bool {
	const maxLinks = 40 // the limit of Linux
	for ; depth <= maxLinks; path = filepath.Dir(path) {
		if info, err := os.Stat(path); err == nil && os.SameFile(info, folder) {
			return true
		}

		if target, err := os.Readlink(path); err == nil {
			if !filepath.IsAbs(target) {
				target = filepath.Join(git.Resolve(filepath.Dir(path)), target)
			}
			if leadsThrough(target, folder, depth+1) {
				return true
			}
		}

		if path == filepath.Dir(path) {
			return false
		}
	}
	return true
}

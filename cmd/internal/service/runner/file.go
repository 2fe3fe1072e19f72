package runner

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/tasks"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// timeGranularity is how long after a write another may leave a file's time unchanged.
const timeGranularity = 2 * time.Second

// File is a file of tasks, as it was last read.
type File struct {
	tasks.List
	name       string // as the user has typed it
	path       string // the real one
	bySections bool

	content []byte
	info    fs.FileInfo
	readAt  time.Time
}

// ReadFile reads the tasks of a file. With bySections, those are its headings.
func ReadFile(name string, bySections bool) (*File, error) {
	path, err := syspath.Abs(name)
	if err != nil {
		return nil, err
	}
	f := &File{name: name, path: path, bySections: bySections}
	if isStream := name == "-" || path == "/dev/stdin" || strings.HasPrefix(path, "/dev/fd/"); isStream {
		return nil, f.newNotRegularError()
	}
	f.path = git.Resolve(path)
	_, err = f.reread()
	return f, err
}

// QueueName returns the name that the file's queue has unless the user chooses one.
func (f *File) QueueName() string { return tasks.QueueName(filepath.ToSlash(f.path)) }

// reread updates the tasks if the file has changed.
func (f *File) reread() (hasChanged bool, _ error) {
	now := time.Now()
	info, err := os.Stat(f.path)
	switch {
	case err != nil:
		return false, f.newReadError(err)
	case !info.Mode().IsRegular():
		return false, f.newNotRegularError()
	case info.Size() > tasks.MaxFileBytes:
		return false, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the file %q has more than %d MiB", f.name, tasks.MaxFileBytes>>20), Remedy: "split it into smaller files",
		}
	case f.isUpToDate(info):
		return false, nil
	}

	content, err := os.ReadFile(f.path)
	if err != nil {
		return false, f.newReadError(err)
	}
	hasChanged = f.info == nil || !bytes.Equal(content, f.content)
	if f.content, f.info, f.readAt = content, info, now; hasChanged {
		f.List, err = f.parse()
	}
	return hasChanged, err
}

func (f *File) parse() (tasks.List, error) {
	if filter, isDocument := tasks.SplitJSONFilter(f.content); isDocument {
		lines := shell.Quote(f.name + ".lines")
		return tasks.List{}, newRefusal(fmt.Sprintf("the file %q is one JSON document, so its lines are not tasks", f.name),
			fmt.Sprintf("to put each open task on a line of a new file, run jq -c %s <%s >%s", shell.Quote(filter), shell.Quote(f.name), lines))
	}
	if f.bySections {
		return tasks.ParseSections(f.name, f.content)
	}
	return tasks.Parse(f.name, f.content)
}

func (f *File) isUpToDate(info fs.FileInfo) bool {
	looksSame := f.info != nil && os.SameFile(f.info, info) && f.info.Size() == info.Size() && f.info.ModTime().Equal(info.ModTime())
	return looksSame && f.readAt.Sub(info.ModTime()).Abs() > timeGranularity
}

func (f *File) newReadError(cause error) error {
	if pathError, ok := errors.AsType[*fs.PathError](cause); ok {
		cause = pathError.Err
	}
	err := &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("the file %q cannot be read", f.name), Err: cause}
	if errors.Is(cause, fs.ErrNotExist) {
		err.Remedy = `correct its name, or create it with a line such as "- [ ] Fix the login"`
	}
	return err
}

func (f *File) newNotRegularError() error {
	return &domain.Error{
		Code: domain.Invalid, Text: fmt.Sprintf("%q is not a regular file", f.name),
		Remedy: "save the tasks in one, because tundish remembers by its path which of them are done",
	}
}

// owner describes the file, and the project in the current folder.
func (f *File) owner(ctx context.Context) tasks.Owner {
	worktree := git.Worktree(filepath.Dir(f.path))
	inner, _ := filepath.Rel(worktree, f.path) // the worktree contains the file
	return tasks.Owner{Path: f.path, Repository: git.Resolve(git.MainWorktree(worktree)), InnerPath: inner, Project: currentProject(ctx)}
}

// pathForJobs returns how jobs name a file. If the runner's worktree has the file too, the path is relative, so that it
// leads no agent into another worktree.
func pathForJobs(owner tasks.Owner) string {
	ownCopy := filepath.Join(git.Worktree(currentFolder()), owner.InnerPath)
	if owner.Repository != owner.Project.Folder || isGone(ownCopy) {
		return owner.Path
	}
	relative, _ := filepath.Rel(currentFolder(), ownCopy)
	return cmp.Or(relative, owner.Path)
}

func currentProject(ctx context.Context) tasks.Project {
	worktree := git.Worktree(currentFolder())
	firstCommit, origin := git.Origins(ctx, searchpath.Lookup{}, worktree) // a runner uses the whole PATH
	return tasks.NewProject(git.Resolve(git.MainWorktree(worktree)), firstCommit, origin)
}

func currentFolder() string {
	folder, _ := os.Getwd() // without one, no program can work either
	return git.Resolve(folder)
}

func isGone(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// isSameFile also knows two spellings of a name on a file system that ignores case.
func isSameFile(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return a == b || firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

package git

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

const (
	remoteRefs = "refs/remotes"
	remoteLogs = "logs/refs/remotes"

	// logTail is how many bytes are read from the end of a log. That is a few hundred entries.
	logTail = 64 << 10
	// clockTick is how far the time of a file may lag behind the clock.
	clockTick = 10 * time.Millisecond
)

// reflogEntry is a line in the log of a reference.
type reflogEntry struct {
	commit, message string
	at              session.Moment
}

func (e reflogEntry) isPush() bool { return e.message == "update by push" }

// createsCommit reports whether an entry records a new commit, rather than a move of HEAD to an
// existing one.
func (e reflogEntry) createsCommit() bool {
	action, detail, _ := strings.Cut(e.message, ": ")
	moves := slices.Contains([]string{"", "checkout", "reset", "clone", "Branch", "initial pull"}, action)
	boundsRebase := strings.HasSuffix(action, "(start)") || strings.HasSuffix(action, "(finish)") || strings.HasSuffix(action, "(abort)")
	forwards := strings.EqualFold(detail, "Fast-forward") || strings.HasPrefix(detail, "Fast-forward (")
	return !moves && !boundsRebase && !forwards
}

// readLog returns the last entries of a log, the newest first.
func readLog(path string) (entries []reflogEntry) {
	tail, written := readTail(path, logTail)
	for _, line := range slices.Backward(strings.Split(tail, "\n")) {
		head, message, _ := strings.Cut(line, "\t")
		fields := strings.Fields(head) // the old and the new commit, the author, the time and its zone
		if len(fields) < 5 || !isCommit(fields[1]) {
			continue
		}

		second, _ := strconv.ParseInt(fields[len(fields)-2], 10, 64)
		at := session.Moment{Earliest: second * 1e6, Latest: second*1e6 + 999_999}
		// The file's own time is more exact for the last entry, unless git gc has written it since.
		lag := written.Unix() - second
		hasExactTime := written.Nanosecond() != 0 && lag >= -1 && lag <= 1
		if len(entries) == 0 && hasExactTime {
			at = session.Moment{Earliest: written.UnixMicro(), Latest: written.Add(clockTick).UnixMicro()}
		}

		entries = append(entries, reflogEntry{commit: fields[1], message: message, at: at})
	}
	return entries
}

// readTail returns the last limit bytes of a regular file, and its modification time. It returns ""
// for any other kind of file. It never blocks on opening the path, where a sandboxed command may
// have put a named pipe.
func readTail(path string, limit int64) (text string, written time.Time) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return "", written
	}
	file, err := os.OpenFile(path, os.O_RDONLY|openWithoutWaiting, 0)
	if err != nil {
		return "", written
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return "", written
	}
	tail, _ := io.ReadAll(io.NewSectionReader(file, max(0, info.Size()-limit), min(limit, info.Size()))) // after an error, the part that was read is used
	return string(tail), info.ModTime()
}

// Repository is the folder in which git keeps what all worktrees of a repository share.
type Repository string

// RepositoryOf returns the repository of a worktree. Ok is false if the folder is not a worktree.
func RepositoryOf(worktree string) (_ Repository, ok bool) {
	if !isWorktree(worktree) {
		return "", false
	}
	return Repository(commonFolder(worktree)), true
}

func (r Repository) path(parts ...string) string {
	return filepath.Join(string(r), filepath.Join(parts...))
}

// RemotesChanged returns when a remote-tracking branch was last written, as by a push or a fetch.
// Git writes a reference by renaming a file, so the modification times of the folders are enough.
func (r Repository) RemotesChanged() (last time.Time) {
	note := func(info fs.FileInfo, err error) {
		if err == nil && info.ModTime().After(last) {
			last = info.ModTime()
		}
	}
	note(os.Stat(r.path("packed-refs")))
	walk(r.path(remoteRefs), func(_ string, file fs.DirEntry) {
		if file.IsDir() {
			note(file.Info())
		}
	})
	return last
}

// maxWalk limits the files that one walk visits, since a sandboxed command can create any number of
// them.
const maxWalk = 200_000

// walk visits what is in a folder and below it. It follows no links within the folder.
func walk(root string, visit func(name string, file fs.DirEntry)) {
	visited := 0
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, file fs.DirEntry, err error) error {
		if visited++; visited > maxWalk {
			return fs.SkipAll
		}
		if err == nil { // git removes folders that have become empty
			visit(name, file)
		}
		return nil
	})
}

// Push is the last push of a branch, according to git's reflog.
type Push struct {
	Remote string // its name, or an address
	Branch string
	Commit string
	At     session.Moment
}

// Pushes returns the last push of each branch that was pushed after since. A file system that
// ignores case may store the log of fix/login as Fix/login. spellings returns the names of branches
// in their correct case, which replace such names in the result.
func (r Repository) Pushes(since time.Time, spellings func() []string) (pushes []Push) {
	walk(r.path(remoteLogs), func(name string, file fs.DirEntry) {
		if info, err := file.Info(); err != nil || file.IsDir() || info.ModTime().Before(since.Truncate(time.Second).Add(-time.Second)) {
			return
		}
		remote, branch, _ := strings.Cut(name, "/")
		if push, ok := r.lastPush(remote, branch, since); ok {
			push.Branch = r.respell(remote, branch, spellings())
			pushes = append(pushes, push)
		}
	})
	return pushes
}

// PushesOf is like Pushes, but reads only the logs of the given branches. Its cost does not depend
// on the number of other branches.
func (r Repository) PushesOf(branches []string, since time.Time) (pushes []Push) {
	for _, remote := range r.remotes() {
		for _, branch := range branches {
			if push, ok := r.lastPush(remote, branch, since); ok {
				pushes = append(pushes, push)
			}
		}
	}
	return pushes
}

const maxRemotes = 20

// remotes returns the names of the first remotes that have logs.
func (r Repository) remotes() (names []string) {
	folders, _ := fs.ReadDir(os.DirFS(r.path(remoteLogs)), ".") // without the folder there are none
	for _, folder := range folders[:min(len(folders), maxRemotes)] {
		names = append(names, folder.Name())
	}
	return names
}

func (r Repository) lastPush(remote, branch string, since time.Time) (push Push, ok bool) {
	if !isBranch(branch) {
		return push, false
	}
	log := readLog(r.path(remoteLogs, remote, branch))
	i := slices.IndexFunc(log, reflogEntry.isPush)
	if i < 0 || log[i].at.Latest < since.UnixMicro() {
		return push, false
	}
	return Push{Remote: remote, Branch: branch, Commit: log[i].commit, At: log[i].at}, true
}

// respell corrects the case of a branch's name. On a file system that ignores case, git may keep a
// branch's log under another spelling. It returns the first of spellings whose log is the same file
// as that of branch, or else branch.
func (r Repository) respell(remote, branch string, spellings []string) string {
	stored, err := os.Stat(r.path(remoteLogs, remote, branch))
	for _, spelling := range spellings {
		if err != nil || !strings.EqualFold(spelling, branch) {
			continue
		}
		if spelled, err := os.Stat(r.path(remoteLogs, remote, spelling)); err == nil && os.SameFile(stored, spelled) {
			return spelling
		}
	}
	return branch
}

// History is the reflog of a worktree's HEAD.
type History struct {
	worktree string
	entries  []reflogEntry
}

// HistoryOf reads the reflog of a worktree's HEAD. The result is empty if the repository stores its
// references in git's reftable format.
func HistoryOf(worktree string) History {
	return History{worktree, readLog(filepath.Join(gitFolder(worktree), "logs/HEAD"))}
}

// Sighting reports whether a commit is or was checked out in the worktree, and when it was created
// there, if it was.
func (h History) Sighting(commit string) (seen session.Sighting) {
	for i, e := range h.entries {
		if e.commit != commit {
			continue
		}
		seen.Had, seen.IsHead = true, seen.IsHead || i == 0
		if e.createsCommit() {
			seen.Made = e.at
		}
	}
	return seen
}

// Branches returns the branches that have been checked out, the latest first, as the user typed them.
func (h History) Branches() []string {
	branches := []string{CheckedOut(h.worktree)}
	for _, e := range h.entries {
		if move, ok := strings.CutPrefix(e.message, "checkout: moving from "); ok {
			left, entered, _ := strings.Cut(move, " to ")
			branches = append(branches, entered, left)
		}
	}
	return branches
}

// wasPushedTo reports whether a local branch has been pushed to a remote-tracking branch, such as
// origin/fix. It is false if the local branch only took its commits from there.
func wasPushedTo(folder, local, tracked string) bool {
	repository := Repository(commonFolder(Worktree(folder)))
	own := readLog(repository.path("logs", heads, local))
	return slices.ContainsFunc(readLog(repository.path(remoteLogs, tracked)), func(push reflogEntry) bool {
		return push.isPush() && slices.ContainsFunc(own, func(e reflogEntry) bool {
			mayBeFromRemote := strings.HasPrefix(e.message, "pull") || strings.HasPrefix(e.message, "rebase") || strings.Contains(e.message, tracked)
			surelyBefore, maybeBefore := e.at.Latest < push.at.Earliest, e.at.Earliest <= push.at.Latest
			hadItFirst := surelyBefore || maybeBefore && !mayBeFromRemote
			return e.commit == push.commit && hadItFirst
		})
	})
}

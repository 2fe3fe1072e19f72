package worktree

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// readIgnoreFiles returns the content of each tracked .gitignore, by its path.
func (w *Worktree) readIgnoreFiles() map[string][]byte {
	contents := map[string][]byte{}
	for _, file := range w.tracked.byBase[".gitignore"] {
		contents[file.name], _ = os.ReadFile(w.pathOf(file.name)) // git skips an unreadable one too
	}
	return contents
}

// exceptionsAmong returns the paths that an ignore rule matched when the job began, either to ignore them or to keep them.
// The job may have edited or moved the rules since, so git reads copies of them.
func (w *Worktree) exceptionsAmong(ctx context.Context, names []string) (map[string]bool, error) {
	copies, err := os.MkdirTemp(w.gitFolder, "tundish-rules-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(copies) }() // git does not read a leftover

	for name, content := range w.ignoreFiles {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(copies, name)), 0o700); err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(copies, name), content, 0o600); err != nil {
			return nil, err
		}
	}

	// The command refuses the magic of pathspecs, whether that comes from a variable or from a name's first colon.
	noMagic := []string{"GIT_LITERAL_PATHSPECS=0", "GIT_GLOB_PATHSPECS=0", "GIT_NOGLOB_PATHSPECS=0", "GIT_ICASE_PATHSPECS=0"}
	output, _, err := w.lookUp(ctx, call{
		args:      []string{"check-ignore", "-z", "--verbose", "--no-index", "--stdin"},
		input:     "./" + strings.Join(names, "\x00./") + "\x00",
		folder:    copies,
		variables: append(noMagic, "GIT_DIR="+w.gitFolder, "GIT_WORK_TREE="+copies),
	})
	if err != nil {
		return nil, err
	}

	exceptions := map[string]bool{}
	for fields := range slices.Chunk(records(output), 4) { // the rule's file, line and pattern, and the path
		exceptions[strings.TrimPrefix(fields[len(fields)-1], "./")] = true
	}
	return exceptions, nil
}

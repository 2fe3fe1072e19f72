package librarytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

const checkout = "../../.."

// An edition is the README, the guides and the examples of one version. Its programs run on today's library.
type edition struct {
	commit string        // empty for the files of the checkout
	steps  []upgradeStep // what a reader has done to the programs since
}

// eachEdition runs a test with today's documentation, and with that of the last release.
func eachEdition(t *testing.T, test func(t *testing.T, docs edition)) {
	t.Run("today", func(t *testing.T) { test(t, edition{}) })
	t.Run(lastRelease.name, func(t *testing.T) { test(t, lastEdition(t)) })
}

// lastEdition skips the test if the repository's history is missing.
func lastEdition(t *testing.T) edition {
	short.Skip(t)
	if out, err := git(t, "cat-file", "-e", lastRelease.commit).CombinedOutput(); err != nil {
		t.Skipf("the history lacks commit %s: %s", lastRelease.commit, out)
	}
	return edition{commit: lastRelease.commit, steps: upgradeSteps}
}

// read returns the text of a file, whose path starts at the root of the repository.
func (e edition) read(t *testing.T, path string) string {
	if e.commit == "" {
		return string(must(os.ReadFile(filepath.Join(checkout, path))))
	}

	text := stdoutOf(t, git(t, "cat-file", "blob", e.commit+":"+path))
	for _, step := range e.steps {
		text = strings.NewReplacer(step.edits...).Replace(text)
	}
	return text
}

func git(t *testing.T, args ...string) *exec.Cmd {
	return exec.CommandContext(t.Context(), "git", append([]string{"-C", checkout}, args...)...)
}

// stdoutOf runs a command that must succeed, and returns its standard output.
func stdoutOf(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

package librarytest

import (
	"os/exec"
	"path"
	"path/filepath"
	"testing"
)

// release050 is the commit of 0.5.0. It names an inbox by its path, and its workers hold the inbox's
// lock across round trips.
const release050 = "1aed6535"

// buildWithBothLibraries builds the program in a folder of this module with today's library, and with that
// of 0.5.0. Without the repository's history, both are today's, and a skipped subtest says so.
func buildWithBothLibraries(t *testing.T, folder string) (today, earlier string) {
	t.Helper()
	work := t.TempDir()
	today, earlier = filepath.Join(work, "today", path.Base(folder)), filepath.Join(work, "earlier", path.Base(folder))
	shell := func(script string) ([]byte, error) {
		cmd := exec.Command("sh", "-ec", script)
		cmd.Dir = "../../.."
		cmd.Env = append(cmd.Environ(), "folder="+folder, "commit="+release050, "tree="+work+"/tree", "today="+today, "earlier="+earlier)
		return cmd.CombinedOutput()
	}

	if out, err := shell(`go build -trimpath -o "$today" "./$folder"`); err != nil {
		t.Fatalf("building %s: %v\n%s", folder, err, out)
	}
	if out, err := shell(`git cat-file -e "$commit"`); err != nil {
		t.Run("with 0.5.0", func(t *testing.T) { t.Skipf("the history lacks commit %s: %s", release050, out) })
		return today, today
	}
	const buildEarlier = `mkdir -p "$tree/$folder"
git archive "$commit" | tar -xf - -C "$tree"
cp -R "$folder/." "$tree/$folder"
go build -C "$tree" -trimpath -o "$earlier" "./$folder"`
	if out, err := shell(buildEarlier); err != nil {
		t.Fatalf("building %s with 0.5.0: %v\n%s", folder, err, out)
	}
	return today, earlier
}

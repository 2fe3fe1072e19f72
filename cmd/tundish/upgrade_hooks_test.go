//go:build unix

package main_test

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/internal/test/isolated"
	"github.com/tundish-go/tundish/internal/test/short"
)

const (
	gaffLimit = "GAFF_TIMEOUT_MS=400"
	oldMail   = "api is broken\n"
)

// largeOldFile is a database of 0.14.0 in which oldMail waits for ann.
type largeOldFile struct {
	*testing.T
	build build
	dir   string
	event string           // gaff's
	log   records.StartLog // of the migration in the background
}

func newLargeOldFile(t *testing.T, b build, megabytes int) largeOldFile {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 is not installed")
	}
	const grow = `tar -xzOf testdata/released/0.14.0/schema-4.tar.gz mail.db >"$1"; chmod 600 "$1"
python3 -c 'import sqlite3, sys; db = sqlite3.connect(sys.argv[1]); db.executescript(sys.argv[2]); db.close()' "$1" "CREATE TABLE ballast AS SELECT randomblob($2 * 1000000)"`
	dir := git.Resolve(t.TempDir())
	path := filepath.Join(dir, "t.db")
	if out, err := exec.CommandContext(t.Context(), "sh", "-ec", grow, "sh", path, strconv.Itoa(megabytes)).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return largeOldFile{T: t, build: b, dir: dir, event: "tool_batch", log: records.Open(dir, path).MigrationLog()}
}

// pull runs a pull as gaff does, with the time limit in a variable. It returns what gaff passes on to the agent.
func (f largeOldFile) pull(limit string, flags ...string) (output, errorText string) {
	cmd := command(f.T, f.build, f.dir, append([]string{"--now", "1800003600", "pull", "failed", "--as", "ann"}, flags...)...)
	cmd.Env = append(cmd.Env, limit, "GAFF_EVENT="+f.event)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", stderr.String()
	}
	return string(out), ""
}

// hook runs a hook until it succeeds. It may fail only because a stall has used up its time.
func (f largeOldFile) hook(limit string) string {
	f.Helper()
	for end := time.Now().Add(time.Minute); ; {
		output, errorText := f.pull(limit, "--hook", "gaff")
		if errorText == "" {
			return output
		}
		if !strings.Contains(errorText, "until the commit") || time.Now().After(end) {
			f.Fatalf("the hook fails: %s", errorText)
		}
	}
}

func (f largeOldFile) copies() []string {
	copies, _ := filepath.Glob(filepath.Join(f.dir, "t.old-*")) // the pattern is valid
	return copies
}

// awaitMigration waits until a background process has migrated the file and removed its log.
func (f largeOldFile) awaitMigration() {
	f.Helper()
	if !holdsWithinAMinute(func() bool { return len(f.copies()) > 0 && !f.log.Read().IsStarted }) {
		f.Fatalf("the file is not migrated: %+v", f.log.Read())
	}
}

func (f largeOldFile) wantMailOnce() {
	f.Helper()
	if got := f.hook(isolated.PatientHooks); !strings.HasSuffix(got, oldMail) {
		f.Errorf("after the migration, the hook prints %q, want the mail", got)
	}
	if got := f.hook(isolated.PatientHooks); got != "" {
		f.Errorf("the next hook prints %q, want nothing", got)
	}
	if copies := f.copies(); len(copies) != 1 {
		f.Errorf("the copies of the old file are %q, want one", copies)
	}
}

// Rules: HOOK-10.1, HOOK-10.2
func TestHookLeavesALargeFileToABackgroundProcess(t *testing.T) {
	short.Skip(t)
	for name, c := range map[string]struct {
		limit     string
		megabytes int
	}{
		"50 MB in 400 ms":   {gaffLimit, 50},
		"70 MB in a minute": {isolated.PatientHooks, 70},
	} {
		t.Run(name, func(t *testing.T) {
			eachDriver(t, func(t *testing.T, b build) {
				f := newLargeOldFile(t, b, c.megabytes)
				if got := f.hook(c.limit); got != "" {
					t.Fatalf("the first hook prints %q, want nothing", got)
				}
				f.awaitMigration()
				f.wantMailOnce()
			})
		})
	}
}

// Rules: HOOK-10.2
func TestPullWithATimeLimitHasALargeFileMigratedToo(t *testing.T) {
	short.Skip(t)
	f := newLargeOldFile(t, builds[0], 50)
	namesCheck := func() bool {
		_, errorText := f.pull(gaffLimit)
		return strings.Contains(errorText, " check")
	}
	if !holdsWithinAMinute(namesCheck) {
		t.Fatal("no pull has failed with the advice to run check")
	}
	f.awaitMigration()
	f.wantMailOnce()
}

// Rules: HOOK-10.1, HOOK-10.3, HOOK-10.4
func TestHooksTellOnceOfALargeFileThatNothingMigrates(t *testing.T) {
	short.Skip(t)
	f := newLargeOldFile(t, builds[0], 50)
	if err := os.MkdirAll(string(f.log), 0o700); err != nil { // without its log, no process starts
		t.Fatal(err)
	}

	var reminder string
	isReminded := func() bool {
		reminder = f.hook(gaffLimit)
		return reminder != ""
	}
	if !holdsWithinAMinute(isReminded) || !strings.HasSuffix(reminder, " check\n") {
		t.Errorf("the hooks print %q, want a line that names check", reminder)
	}
	for range 10 {
		if got := f.hook(gaffLimit); got != "" {
			t.Errorf("a later hook prints %q, want nothing", got)
		}
	}
	if copies := f.copies(); len(copies) > 0 {
		t.Fatalf("a hook has made the copy %q", copies)
	}

	run(t, f.build, f.dir, "", "check")
	f.wantMailOnce()
}

// Such a hook fails, which gaff shows to nobody.
// Rules: HOOK-10.2
func TestHookWithoutSessionFilesHasALargeFileMigratedAtTheEndOfATurn(t *testing.T) {
	short.Skip(t)
	f := newLargeOldFile(t, builds[0], 5)
	root := filepath.Join(f.dir, records.Root)
	if err := errors.Join(os.MkdirAll(filepath.Dir(root), 0o700), os.WriteFile(root, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	f.event = "stop"
	namesCheck := func() bool {
		_, errorText := f.pull(gaffLimit, "--hook", "gaff")
		return strings.Contains(errorText, " check")
	}
	if !holdsWithinAMinute(namesCheck) {
		t.Fatal("no hook has failed with the advice to run check")
	}
	f.awaitMigration()

	f.event = "prompt"
	f.wantMailOnce()
}

// Nothing would start another waiter while its session is idle.
// Rules: HOOK-10.5
func TestWaiterOutlastsASchemaThatIsNotPrepared(t *testing.T) {
	short.Skip(t)
	const database = "--db=postgres:///?schema=released"
	b, dir := builds[0], t.TempDir()
	b.env = clientEnv(t, pgtest.Start(t, pgtest.Settings{}).Address(""))
	run(t, b, dir, "", database, "prepare")
	cmd := command(t, b, dir, database, "wake", "claude-code", "--as", "dora")
	cmd.Env = append(cmd.Env, "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_CODE_SESSION_ID=one", "CLAUDE_PID="+strconv.Itoa(startIdleHost(t).Process.Pid))
	w := startWaiter(t, cmd)
	registered(t, dir, "one")

	const restoreOldDump = `(echo 'DROP SCHEMA released CASCADE;'; gzip -dc testdata/released/0.14.0/postgres.sql.gz) | psql -qX1 -v ON_ERROR_STOP=1`
	isRestored := func() bool { // the restore may lose a deadlock with the waiter
		restore := exec.CommandContext(t.Context(), "sh", "-c", restoreOldDump)
		restore.Env = append(os.Environ(), b.env...)
		return restore.Run() == nil
	}
	hasMetOldSchema := func() bool {
		paths, _ := filepath.Glob(filepath.Join(dir, records.Root, "*", "events")) // the pattern is valid
		return slices.ContainsFunc(paths, func(path string) bool {
			history, _ := os.ReadFile(path)
			return bytes.Contains(history, []byte("this tundish needs 4"))
		})
	}
	if !holdsWithinAMinute(isRestored) || !holdsWithinAMinute(hasMetOldSchema) {
		t.Fatal("the waiter has not met the old schema")
	}

	run(t, b, dir, "", database, "prepare")
	run(t, b, dir, "", database, "subscribe", "late", "--as", "dora", "--queue", "late")
	run(t, b, dir, "", database, "publish", "late", `"wake up"`)
	w.end(t, 10)
	if got := w.text.String(); !strings.Contains(got, "wake up") {
		t.Errorf("the waiter prints %q, want the mail", got)
	}
}

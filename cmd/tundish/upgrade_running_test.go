//go:build unix

package main_test

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// lastUnmigratedCommit is 0.14.0, the last release before SQLite's schema 6 and PostgreSQL's schema 3.
const lastUnmigratedCommit = "30e12abb"

const askForNewer = "install a newer tundish"

// buildUnmigratedRelease builds the programs of lastUnmigratedCommit, with the first driver.
func buildUnmigratedRelease(t *testing.T) build {
	if out, err := exec.CommandContext(t.Context(), "git", "cat-file", "-e", lastUnmigratedCommit).CombinedOutput(); err != nil {
		t.Skipf("the history lacks commit %s: %s", lastUnmigratedCommit, out)
	}
	const script = `git -C ../.. archive "$1" | tar -xf - -C "$2"
go build -C "$2" -trimpath -buildvcs=false -ldflags=-s -o bin/ ./cmd/tundish ./cmd/tundish-net`
	tree := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script, "sh", lastUnmigratedCommit, tree)
	if builds[0].driver != "cgo" {
		cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", lastUnmigratedCommit, err, out)
	}
	return build{driver: builds[0].driver, path: filepath.Join(tree, "bin", "tundish")}
}

// upgrade is a database that 0.14.0 uses until today's program migrates it.
type upgrade struct {
	*testing.T
	old, today build
	dir        string
	database   string // the flag --db
}

func (u upgrade) command(b build, words string) *exec.Cmd {
	return command(u.T, b, u.dir, append([]string{u.database}, strings.Fields(words)...)...)
}

// must runs a command that must succeed.
func (u upgrade) must(b build, words string) {
	u.Helper()
	if out, err := u.command(b, words).CombinedOutput(); err != nil {
		u.Fatalf("%s: %v\n%s", words, err, out)
	}
}

// expect runs a command, and fails unless its output or its error contains want.
func (u upgrade) expect(b build, words, want string) {
	u.Helper()
	if out, err := u.command(b, words).CombinedOutput(); !strings.Contains(string(out), want) {
		u.Fatalf("%s: %v\n%swant %q", words, err, out, want)
	}
}

// Rules: STO-6.9
func TestEarlierReleaseStopsAtTheMigrationAndLosesNothing(t *testing.T) {
	short.Skip(t)
	old := buildUnmigratedRelease(t)
	for name, test := range map[string]func(upgrade){
		"running programs": upgrade.stopsRunningPrograms,
		"a live send":      upgrade.waitsForALiveSend,
	} {
		t.Run("file/"+name, func(t *testing.T) {
			dir := t.TempDir()
			test(upgrade{T: t, old: old, today: builds[0], dir: dir, database: "--db=" + filepath.Join(dir, "t.db")})
		})
		t.Run("server/"+name, func(t *testing.T) {
			u := upgrade{T: t, old: old, today: builds[0], dir: t.TempDir(), database: "--db=postgres:///?schema=team"}
			u.old.env = clientEnv(t, pgtest.Start(t, pgtest.Settings{}).Address(""))
			u.today.env = u.old.env
			test(u)
		})
	}
	t.Run("file/going back", func(t *testing.T) {
		dir := t.TempDir()
		upgrade{T: t, old: old, today: builds[0], dir: dir, database: "--db=" + filepath.Join(dir, "t.db")}.goesBack()
	})
}

func (u upgrade) stopsRunningPrograms() {
	u.must(u.old, "subscribe news --as ann --queue news")
	u.expect(u.old, "publish news 1001", "1\n")
	follower := startStay(u.T, u.command(u.old, "follow news --as ann"))
	follower.await(follower.stdout, "1001")
	agent := host(u.T, u.old, u.dir, u.database, "--as", "bob")
	defer agent.Close()
	if text, failed := tool(u.T, agent, "publish", named{"queue": "other", "payload": "before"}); failed {
		u.Fatal(text)
	}

	u.expect(u.today, "prepare", "upgraded the inbox")
	u.expect(u.today, "publish news 1002", "3\n")
	follower.await(follower.stderr, askForNewer)
	if err := follower.cmd.Wait(); err == nil {
		u.Error("the earlier release's follow has ended without an error")
	}
	if text, failed := tool(u.T, agent, "publish", named{"queue": "other", "payload": "after"}); !failed || !strings.Contains(text, askForNewer) {
		u.Errorf("the earlier release's MCP server answers %q, want a refusal", text)
	}
	for _, words := range []string{"status", "publish news 1003", "pull news --as ann", "outbox accept web ses hello"} {
		u.expect(u.old, words, askForNewer)
	}

	u.expect(u.today, "pull news --as ann", "[news#3] 1002")
	u.expect(u.today, "list other --jq .payload", "before")
	u.expect(u.today, "publish news 1004", "4\n")
}

// waitsForALiveSend uses a receiver that holds its send open until the test closes a named pipe.
func (u upgrade) waitsForALiveSend() {
	pipe := filepath.Join(u.dir, "pipe")
	if out, err := exec.CommandContext(u.Context(), "mkfifo", pipe).CombinedOutput(); err != nil {
		u.Fatalf("%v\n%s", err, out)
	}
	u.must(u.old, "outbox accept web ses hello --id first")
	cmd := u.command(u.old, "outbox run --once")
	cmd.Dir, cmd.Args = u.dir, append(cmd.Args, "--deliver", "exec:cat - pipe")
	worker := startStay(u.T, cmd)
	send, err := os.OpenFile(pipe, os.O_WRONLY, 0) // this waits for the receiver
	if err != nil {
		u.Fatal(err)
	}
	defer send.Close()

	u.expect(u.today, "prepare", "is sending a prompt")
	_ = send.Close()
	if out, _ := io.ReadAll(worker.stdout); worker.cmd.Wait() != nil || !strings.Contains(string(out), "delivered 1") {
		u.Fatalf("the earlier release's worker says %q, want a delivery", out)
	}

	u.expect(u.today, "prepare", "upgraded the inbox")
	u.must(u.today, "outbox accept web ses hello --id first")
	u.expect(u.today, "outbox run --once --deliver exec:true", "sent 0 ")
}

func (u upgrade) goesBack() {
	u.must(u.old, "subscribe work --as ann --queue jobs --share one --consume on-ack")
	u.expect(u.old, "publish jobs 1001", "1\n")
	u.expect(u.old, "pull work --as ann", "1001")
	u.must(u.old, "nack 1 --as ann --reason unlucky")
	u.expect(u.today, "check", "t.old-schema-2.db")

	restore := "restore --yes " + filepath.Join(u.dir, "t.old-schema-2.db")
	u.expect(u.old, restore, askForNewer)
	if err := os.Rename(filepath.Join(u.dir, "t.db"), filepath.Join(u.dir, "migrated.db")); err != nil {
		u.Fatal(err)
	}
	u.expect(u.old, restore, "restored 1 item")
	u.expect(u.old, "show 1", "unlucky")
}

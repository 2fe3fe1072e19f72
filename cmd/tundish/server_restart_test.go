//go:build unix

package main_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// stay is a process that stays, and what it says.
type stay struct {
	*testing.T
	cmd            *exec.Cmd
	stdin          io.WriteCloser
	stdout, stderr *bufio.Reader
}

func startStay(t *testing.T, cmd *exec.Cmd) *stay {
	t.Helper()
	s := &stay{T: t, cmd: cmd}
	var err error
	if s.stdin, err = cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	for _, out := range []struct {
		pipe func() (io.ReadCloser, error)
		to   **bufio.Reader
	}{{cmd.StdoutPipe, &s.stdout}, {cmd.StderrPipe, &s.stderr}} {
		pipe, err := out.pipe()
		if err != nil {
			t.Fatal(err)
		}
		*out.to = bufio.NewReader(pipe)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	late := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }) // ends what await reads
	t.Cleanup(func() { late.Stop() })
	return s
}

// await reads up to a line with a text.
func (s *stay) await(from *bufio.Reader, text string) {
	s.Helper()
	var all strings.Builder
	for {
		line, err := from.ReadString('\n')
		all.WriteString(line)
		switch {
		case err != nil:
			rest, _ := io.ReadAll(s.stderr)
			s.Fatalf("%v does not say %q: %v\n%s%s", s.cmd.Args[3:], text, err, &all, rest)
		case strings.Contains(line, text):
			return
		}
	}
}

// publish gives a line to publish --lines.
func (s *stay) publish(text string) {
	s.Helper()
	if _, err := io.WriteString(s.stdin, `"`+text+"\"\n"); err != nil {
		s.Fatal(err)
	}
}

// startAll starts the commands that go on when the server is back.
func startAll(t *testing.T, b build, db string) (follow, lines, wait *stay, agent *sdk.ClientSession) {
	t.Helper()
	run(t, b, t.TempDir(), "", "subscribe", "all", "--as", "a", "--queue", "q", db)
	run(t, b, t.TempDir(), "", "subscribe", "one", "--as", "a", "--queue", "w", db)
	follow = startStay(t, command(t, b, t.TempDir(), "follow", "all", "--as", "a", db))
	lines = startStay(t, command(t, b, t.TempDir(), "publish", "q", "--lines", db))
	wait = startStay(t, command(t, b, t.TempDir(), "wait", "one", "--as", "a", db))
	worker := startStay(t, command(t, b, t.TempDir(), "outbox", "run", "--deliver", "inbox:q", db))
	worker.await(worker.stderr, "is ready")
	return follow, lines, wait, host(t, b, t.TempDir(), "--as", "a", db)
}

// Processes that stay go on after the server has crashed, and after a time in which it only
// let read. What they were given meanwhile is stored and delivered once.
// Rules: SRV-3.1, SRV-3.2
func TestProcessesOutliveTheServer(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{})
	b, db := builds[0], "--db=postgres:///?schema=stay"
	b.env = clientEnv(t, server.Address(""))
	sql := func(statement string) error {
		cmd := exec.CommandContext(t.Context(), "psql", "-Xqc", statement)
		cmd.Env = append(os.Environ(), b.env...)
		return cmd.Run()
	}
	until := func(statement string, works bool) { // psql takes its time
		for end := time.Now().Add(time.Minute); (sql(statement) == nil) != works; {
			if time.Now().After(end) {
				t.Fatalf("%s: it works is not %t", statement, works)
			}
		}
	}
	follow, lines, wait, agent := startAll(t, b, db)
	works := func(when string) {
		t.Helper()
		lines.publish("a line " + when)
		follow.await(follow.stdout, `"a line `+when+`"`)
		if text, failed := tool(t, agent, "publish", named{"queue": "q", "payload": "a call " + when}); failed {
			t.Error(text)
		}
		follow.await(follow.stdout, `"a call `+when+`"`)
		run(t, b, t.TempDir(), "", "outbox", "accept", "web", "ses", "a prompt "+when, db)
		follow.await(follow.stdout, "a prompt "+when)
	}
	works("before")

	_ = sql("COPY (SELECT 1) TO PROGRAM 'kill -9 $PPID'") // the server ends all others, and recovers
	lines.publish("while it is away")
	until("SELECT 1", true)
	follow.await(follow.stdout, "while it is away")
	works("after a crash")

	server.Query(t, "ALTER SYSTEM SET default_transaction_read_only = on")
	server.Query(t, "SELECT pg_reload_conf()")
	until("CREATE TEMP TABLE t ()", false)
	lines.publish("while it only lets read")
	lines.await(lines.stderr, "tundish goes on when the server is back")
	server.Query(t, "ALTER SYSTEM RESET default_transaction_read_only")
	server.Query(t, "SELECT pg_reload_conf()")
	follow.await(follow.stdout, "while it only lets read")
	works("at the end")

	run(t, b, t.TempDir(), "", "publish", "w", "1", db)
	if err := wait.cmd.Wait(); err != nil {
		t.Errorf("wait ended with %v", err)
	}
	if text, failed := tool(t, agent, "pull", named{"subscription": "one"}); failed || !strings.Contains(text, "[w#") {
		t.Error(text)
	}
	if got := strings.Count(run(t, b, t.TempDir(), "", "list", "q", db), "while it"); got != 2 {
		t.Errorf("the two lines are stored %d times", got)
	}
}

// Rules: SRV-3.1
func TestFollowOutlivesARestartInABacklog(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{})
	b, db := builds[0], "--db=postgres:///?schema=backlog"
	b.env = clientEnv(t, server.Address(""))
	run(t, b, t.TempDir(), "", "subscribe", "s", "--as", "a", "--queue", "q", "--limit", "1", db)
	run(t, b, t.TempDir(), strings.Repeat("1\n", 400), "publish", "q", "--lines", db)
	follow := startStay(t, command(t, b, t.TempDir(), "follow", "s", "--as", "a", db))
	follow.await(follow.stdout, "[q#3]")
	if err := server.Outage(func() { follow.await(follow.stderr, "tundish goes on when the server is back") }); err != nil {
		t.Fatal(err)
	}
	follow.await(follow.stdout, "[q#400]")
}

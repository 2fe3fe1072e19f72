//go:build unix

package main_test

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// The command line, MCP and RPC do the same.
// Rules: MCP-3.5, MSG-6.1, SRV-3.1, RPC-4.1, MCP-7.1, SES-5.11, SES-8.10, SES-12.2, SES-13.1, SES-13.2, SES-14.1, SES-14.2
func TestFrontEndsBehaveAlike(t *testing.T) {
	for name, test := range map[string]func(front){
		"mistyped queue":  front.mistypedQueue,
		"early waiter":    front.earlyWaiter,
		"server restart":  front.serverRestart,
		"ring":            front.ring,
		"ended question":  front.endedQuestion,
		"several readers": front.severalReaders,
		"sessions":        front.sessions,
	} {
		t.Run(name, func(t *testing.T) { eachFront(t, test) })
	}
}

func (f front) mistypedQueue() {
	f.run("subscribe", "s", "--as", "a", "--queue", "builds")
	f.call("publish", named{"queue": "build", "payload": 1}, "no subscription reads the queue build, but one reads builds")
	f.call("publish", named{"queue": "builds", "payload": 1}, "!no subscription")
}

// The session waited before there was a database.
func (f front) earlyWaiter() {
	shell, _ := f.host("app")
	w := startWaiter(f.T, command(f.T, shell.b, f.dir, "wake", "claude-code", "--as", "a"))
	registered(f.T, f.dir, "app")
	f.call("send", named{"to": "a", "text": "hello", "as": "b"}, "!nobody has read")
	w.end(f.T, 10)
	f.call("send", named{"to": "c", "text": "hello", "as": "b"}, "nobody has read mail as c")
}

func (f front) serverRestart() {
	short.Skip(f.T)
	server := pgtest.Start(f.T, pgtest.Settings{})
	f.b.env, f.flags = clientEnv(f.T, server.Address("")), []string{"--db=postgres:///?schema=front"}
	asker, end := f.ask("a", "b")
	if err := server.Outage(func() { asker.await(asker.stderr, "goes on when the server is back") }); err != nil {
		f.Fatal(err)
	}
	f.call("reply", named{"id": 1, "text": "at last", "as": "b"})
	f.want(end(), "at last", "!failed: ")
}

func (f front) ring() {
	asker, a := f.ask("a", "b")
	_, b := f.ask("b", "c")
	parts := []string{"failed: ", "a waits for b, who waits for your answer to message 2", "b asks", "stays as message 3"}
	parts = append(parts, map[string]string{"cli": "exit status 1", "mcp": "isError", "rpc": `"code":"deadlock","item":2`}[f.kind])
	f.call("send", named{"to": "a", "text": "c asks", "as": "c", "wait": 60}, parts...)
	if f.kind != "cli" { // the call that waits holds up no other
		f.request(asker, 2, "agents", named{})
		asker.await(asker.stdout, `"id":2`)
	}
	f.call("reply", named{"id": 2, "text": "for b", "as": "c"})
	f.call("reply", named{"id": 1, "text": "for a", "as": "b"})
	f.want(a()+b(), "for a", "for b", "!failed: ")
	f.want(f.run("pull", "--due", "--as", "a"), "c asks")
}

// A question whose command was killed is part of no ring, though its sender asks somebody else.
func (f front) endedQuestion() {
	killed, _ := f.ask("a", "b")
	hasLockFile := func() bool { // it is named by the question's id, so it appears just after the question
		found, _ := filepath.Glob(filepath.Join(f.dir, "*-wake", "1.question"))
		return len(found) > 0
	}
	if !holdsWithinAMinute(hasLockFile) {
		f.Fatal("the question has no lock file")
	}
	_, _ = killed.cmd.Process.Kill(), killed.cmd.Wait()
	_, a := f.ask("a", "c")
	_, b := f.ask("b", "a")
	f.run("reply", "2", "for a")
	f.run("reply", "3", "for b")
	f.want(a()+b(), "for a", "for b", "!failed: ")
}

func (f front) severalReaders() {
	f.call("send", named{"to": "a,b,a", "text": "both", "as": "me"}, cmp.Or(map[string]string{"cli": "1\n2\ntundish: "}[f.kind], `"ids":[1,2]`))
	f.run("subscribe", "mail:c", "--as", "c", "--queue", "other")
	f.call("send", named{"to": "a,c", "text": "none", "as": "me"}, "failed: ", "c has no mailbox")
	f.call("send", named{"to": "a,", "text": "none", "as": "me"}, "failed: ")
	f.call("send", named{"to": "a,b", "text": "none", "as": "me", "wait": 5}, "failed: ", "wait takes one agent")
	f.call("send", named{"to": "@all", "text": "none", "as": "me"}, "failed: ", "no other session is open")
	f.want(f.run("list", "mail:a"), "both", "!none")
	f.want(f.run("list", "mail:b"), "both", "!none")
}

func (f front) sessions() {
	shell, _ := f.session("app")
	f.session("blog")
	_, kill := f.session("old")
	kill()
	shell.call("send", named{"to": "@all", "text": "news"}, "!closed")
	f.want(f.run("list", "mail:blog.claude"), `"from":"app.claude","text":"news"`)
	f.want(f.run("list", "mail:app.claude")+f.run("list", "mail:old.claude"), "!news")
	shell.call("send", named{"to": "old.claude", "text": "late"}, "the session of old.claude is closed")
	_, end := f.ask("blog.claude", "app.claude")
	states := []string{`"host":"claude-code"`, `/app","state":"idle"`, `/blog","state":"waiting"`, `/old","state":"closed"`}
	f.call("agents", named{}, states...)
	f.want(f.run("status", "--json"), states...)
	shell.call("reply", named{"id": 3, "text": "done"})
	f.want(end(), "done")
}

// Links in the database's folder lead no write out of it.
// Rules: SES-2.10
func TestLinksInTheFolderLeadNoWriteOutOfIt(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		for _, name := range []string{"t.db", "t.db-wal", "t.db-shm", "t.db-wake", "t.db-wake/a.asks", "t.db-wake/1.question"} {
			f, outside := front{T: t, b: b, dir: t.TempDir()}, t.TempDir()
			f.session("app")
			link, target := filepath.Join(f.dir, name), filepath.Join(outside, "file")
			if name == "t.db-wake" {
				target = outside
			}
			if err := errors.Join(os.MkdirAll(filepath.Dir(link), 0o700), os.RemoveAll(link), os.Symlink(target, link)); err != nil {
				t.Fatal(err)
			}
			said, _ := command(t, b, f.dir, "send", "b", "?", "--as", "a", "--wait", "1s").CombinedOutput()
			if made, err := os.ReadDir(outside); err != nil || len(made) > 0 {
				t.Errorf("the link %s has made %v (%v): %s", name, made, err, said)
			}
		}
	})
}

// Rules: RPC-5.1
func TestRPCPullGoesPastSkippedItems(t *testing.T) {
	f := front{T: t, kind: "rpc", b: builds[0], dir: t.TempDir()}
	f.run("subscribe", "s", "--as", "a", "--queue", "q", "--filter", `([range(200)] | length * 5) == .payload`)
	_, end := f.start("pull", named{"subscription": "s", "as": "a", "wait": 60})
	f.run("publish", "q", "1")
	f.until("cursor=1\t", "status")
	f.run("publish", "q", "1000")
	f.want(end(), `"payload":1000`)
	run(t, f.b, f.dir, strings.Repeat("1\n", 4000)+"1000\n", "publish", "q", "--lines")
	f.call("pull", named{"subscription": "s", "as": "a"}, `"item":4003`)
}

// Rules: SES-11.1
func TestTheTaughtAnswerArrivesWhole(t *testing.T) {
	f := front{T: t, b: builds[0], dir: t.TempDir()}
	f.run("send", "b", "?", "--as", "a")
	const text = "don't run `echo x` while $HOME is \"\\\"\n# really"
	taught := regexp.MustCompile(`to answer: \S*tundish (.*)`).FindStringSubmatch(f.run("pull", "--due", "--as", "b"))[1]
	line := `"$0" ` + strings.Replace(taught, "…", strings.ReplaceAll(text, "'", `'\''`), 1)
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", line, f.b.path).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", line, err, out)
	}
	if got := f.run("show", "2", "--jq", ".payload.text"); got != text+"\n" {
		t.Errorf("the answer is %q", got)
	}
}

//go:build linux

package hosttest_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// wineRun is a user of Windows. Each of their paths has a space, and a letter beyond ASCII.
type wineRun struct {
	*run
	wine, drive string
}

const (
	winePrograms = `C:\Program Files\tündish 日本`
	wineTundish  = winePrograms + `\tundish.exe`
	wineUser     = "Zoë Lin"
	wineHome     = `C:\users\` + wineUser
)

func newWineRun(t *testing.T) *wineRun {
	t.Helper()
	installed(t)
	if os.Getenv("TUNDISH_WINE") == "" {
		t.Skip("TUNDISH_WINE names no program: run make hosts-wine")
	}
	root := t.TempDir()
	w := &wineRun{wine: os.Getenv("TUNDISH_WINE"), drive: filepath.Join(root, "wine/drive_c")}
	w.run = &run{t: t, root: root, home: filepath.Join(w.drive, "users", wineUser), work: root, bin: w.local(winePrograms), model: startModel(t)}
	git := httptest.NewServer(http.HandlerFunc(w.relayGit))
	t.Cleanup(git.Close)
	tools := "Z:" + strings.ReplaceAll(need(t, "windows-tools"), "/", `\`)
	w.env = []string{
		"HOME=" + root, "PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "USER=" + wineUser, "OF_RUN=" + w.home,
		"WINEPREFIX=" + filepath.Dir(w.drive), "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=",
		"WINEPATH=" + winePrograms + ";" + tools + `\powershell`, "CLAUDE_CODE_GIT_BASH_PATH=" + tools + `\Library\usr\bin\bash.exe`,
		"CLAUDE_CODE_USE_POWERSHELL_TOOL=1", "POWERSHELL_TELEMETRY_OPTOUT=1", "GIT_RELAY=" + git.URL, "GH_TOKEN=" + githubtest.Token,
	}
	t.Cleanup(w.clean)
	// Wine's services would keep the pipes of the first command open. This one keeps them running.
	boot := w.start([]string{w.wine, "cmd", "/c", "echo booted && ping -n 3600 127.0.0.1 >nul"}, nil, "boot.txt")
	t.Cleanup(boot.kill)
	w.until("Wine has booted", func() bool { return strings.Contains(w.read(filepath.Join(root, "boot.txt")), "booted") })
	w.env = slices.DeleteFunc(w.env, func(v string) bool { return strings.HasPrefix(v, "WINEDLLOVERRIDES") })
	w.command(w.env, "cp", "-R", absolute(t, os.Getenv("TUNDISH_PROGRAM")), w.bin)
	w.command(w.env, "cp", need(t, "claude-windows/node_modules/@anthropic-ai/*/claude.exe"), w.bin)
	w.repository("app", branch)
	w.work = filepath.Join(w.home, "app")
	w.writeJSON(filepath.Join(w.home, ".claude.json"), object{
		"hasCompletedOnboarding": true, "projects": object{"C:/users/" + wineUser + "/app": object{"hasTrustDialogAccepted": true}},
		"hasSeenAutoDefaultNudge": true, "customApiKeyResponses": object{"approved": []string{claudeKey}},
	})
	return w
}

// local returns a path on C: as Linux has it, and any other word as it is.
func (w *wineRun) local(path string) string {
	if rest, ok := strings.CutPrefix(path, "C:"); ok {
		return w.drive + strings.ReplaceAll(rest, `\`, "/")
	}
	return path
}

// relayGit serves testdata/git.
func (w *wineRun) relayGit(answer http.ResponseWriter, r *http.Request) {
	r.ParseForm()
	git := exec.Command("git")
	for _, arg := range r.Form["arg"] {
		git.Args = append(git.Args, w.local(arg))
	}
	out, _ := git.Output()
	answer.Header().Set("Exit-Code", strconv.Itoa(git.ProcessState.ExitCode()))
	answer.Write(bytes.ReplaceAll(out, []byte(w.drive), []byte("C:")))
}

func (w *wineRun) tundish(args ...string) string {
	w.t.Helper()
	return w.command(w.env, append([]string{w.wine, wineTundish}, args...)...)
}

// running returns the processes whose program's name begins with a text.
func (w *wineRun) running(program string) []int {
	return slices.DeleteFunc(w.processes(""), func(id int) bool {
		name, _ := os.ReadFile("/proc/" + strconv.Itoa(id) + "/comm")
		return !strings.HasPrefix(string(name), program)
	})
}

// withGitHub puts a test server in GitHub's place. The settings follow its own.
func (w *wineRun) withGitHub(settings string) *githubtest.Repo {
	github := githubtest.New(nil)
	server := httptest.NewServer(github)
	w.t.Cleanup(server.Close)
	w.configure("watch:\r\n  every: 5s\r\n  hosts: {github.com: {api: '" + server.URL + "'}}\r\n" + settings)
	return github.Repo("me/app")
}

// openClaude starts a session as an editor does, because Wine lacks a function that Claude Code
// needs in a console.
func (w *wineRun) openClaude() *session {
	s := w.newSession("app.claude")
	editor := []string{"node", absolute(w.t, "testdata/apps/stream.mjs"), w.wine, winePrograms + `\claude.exe`}
	s.launch(w.run, claude{}, "app", process{argv: editor, env: claude{}.env(w.run)})
	s.prompt(prompt)
	s.reads("You are app.claude")
	return s
}

// killClaude waits until no process of ours outlives it.
func (w *wineRun) killClaude() {
	w.command(w.env, "kill", "-9", strconv.Itoa(w.running("claude.exe")[0]))
	w.until("no process of tundish is left", func() bool { return len(w.running("tundish")) == 0 })
}

func powerShell(command string) call {
	return call{name: "PowerShell", args: object{"command": command, "description": "Run tundish"}}
}

// TestWineRunsClaudeCodeAndWakesIt has Claude Code for Windows, and a test server in GitHub's place.
// Rules: WIN-1.1, WIN-2.1, WIN-3.1
func TestWineRunsClaudeCodeAndWakesIt(t *testing.T) {
	w := newWineRun(t)
	repo := w.withGitHub("")
	const settings = "{\r\n  \"permissions\": {\r\n    \"defaultMode\": \"default\"\r\n  }\r\n}\r\n"
	w.write(claude{}.settings(w.run), settings)
	t.Log(w.tundish("init", "claude-code", "--github", "--wake", "--allow", "--yes"))

	s := w.openClaude()
	fail := func(text string) {
		repo.Push(branch, githubtest.Login)
		repo.Run(branch, "CI", "test").Job("test").Fail("go test", "--- FAIL: TestLogin: "+text)
		s.reads(text)
	}
	fail("got /start, want /home")

	for _, command := range []string{`REPLY 'It''s "fine", Zoë.'`, `REPLY "It's ""fine"", Zoë."`} {
		question := "Is " + s.unique() + " fine?"
		id := s.on(question, func(read string) call {
			head, _, _ := strings.Cut(read, question)
			item, _, _ := strings.Cut(head[strings.LastIndex(head, "tundish reply "):], " '")
			return powerShell(strings.Replace(command, "REPLY", item, 1))
		})
		asked := w.start([]string{w.wine, wineTundish, "send", s.name, question, "--as", "ann", "--wait", "2m"}, nil, "answer.txt")
		t.Log(s.unattended(id))
		if err := <-asked.ended; err != nil {
			t.Errorf("%v; ann's mail is\n%s", err, w.tundish("list", "mail:ann"))
		}
		w.contains(w.read(filepath.Join(w.root, "answer.txt")), `It's "fine", Zoë.`)
	}

	// Under Wine, bash cannot fork. That is too little for the Bash tool, but enough for one command.
	w.command(w.env, w.wine, need(t, "windows-tools/Library/usr/bin/bash.exe"), "-c", `tundish send ann --as bob 'It'\''s "fine", Zoë.'`)
	w.contains(w.tundish("list", "mail:ann", "--json"), `"from":"bob"`, `It's \"fine\", Zoë.`)

	s.say("/clear", func() bool { return s.shows("Done without the model") })
	w.tundish("send", s.name, "Are you still there?", "--as", "ann")
	if s.reads("Are you still there?"); s.has(prompt) {
		t.Error("the cleared conversation was woken")
	}
	w.until("one waiter and one poller are left, each with its parent", func() bool { return len(w.running("tundish")) == 4 })
	t.Log(w.tundish("doctor"))

	if _, asks := s.outcome(s.order(powerShell("tundish purge"))); !asks {
		t.Error("a command that init did not allow needs no dialog either")
	}

	w.killClaude()
	w.tundish("init", "claude-code", "--remove")
	if left := w.read(claude{}.settings(w.run)); left != settings {
		t.Errorf("the settings are now %q", left)
	}
}

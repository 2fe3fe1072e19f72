package session

import (
	"os"
	"path/filepath"
	"testing"
)

// The user's own Codex is found beside the server that runs the hooks, and nobody under
// codex exec.
// Rules: WAKE-7.1
func TestWAKE7_WhoSitsAtCodex(t *testing.T) {
	const folder, elsewhere = "/p", "/q"
	codex := func(id int, folder string, args ...string) process {
		return process{id: id, parent: 1, terminal: true, args: append([]string{"/opt/codex"}, args...), folder: folder}
	}
	server := process{id: 20, parent: 10, args: []string{"/x/codex", "app-server", "--listen", "unix://"}, folder: "/"}
	shell := func(parent int) process {
		return process{id: 30, parent: parent, args: []string{"/bin/sh", "-c", "codex"}}
	}
	hook := process{id: 31, parent: 30, args: []string{"/opt/tundish", "wake", "codex"}}
	waits := func(ids ...int) (all []Wakeable) {
		for _, id := range ids {
			all = append(all, Wakeable{Process: id, Waits: true})
		}
		return all
	}
	for name, c := range map[string]struct {
		all   []process
		waits []Wakeable
		want  int
	}{
		"one session":             {[]process{codex(10, folder), server, shell(20), hook}, nil, 10},
		"with a prompt":           {[]process{codex(10, folder, "resume", "--last"), server, shell(20), hook}, nil, 10},
		"in another folder":       {[]process{codex(9, elsewhere), codex(10, folder), server, shell(20), hook}, nil, 10},
		"two sessions":            {[]process{codex(10, folder), codex(11, folder), server, shell(20), hook}, waits(10), 11},
		"a new session in one":    {[]process{codex(10, folder), server, shell(20), hook}, waits(10), 10},
		"hooks of the program":    {[]process{codex(9, folder), codex(10, folder), shell(10), hook}, nil, 10},
		"codex exec":              {[]process{codex(9, folder), codex(10, folder, "exec", "hi"), shell(10), hook}, nil, 0},
		"the user has left":       {[]process{server, shell(20), hook}, nil, 0},
		"folders are not known":   {[]process{codex(10, ""), server, shell(20), hook}, nil, 10},
		"not started by Codex":    {[]process{codex(10, folder), shell(1), hook}, nil, 0},
		"a parent that has ended": {[]process{codex(10, folder), hook}, nil, 0},
	} {
		if got, ok := codexOf(c.all, 31, folder, c.waits); got != c.want || ok != (c.want != 0) {
			t.Errorf("%s: the process is %d, want %d", name, got, c.want)
		}
	}
}

// This process is listed as it is.
// Rules: WAKE-7.1
func TestWAKE7_Processes(t *testing.T) {
	for _, p := range processes() {
		if p.id == os.Getpid() {
			if p.parent != os.Getppid() || filepath.Base(p.args[0]) != filepath.Base(os.Args[0]) {
				t.Errorf("it is %+v", p)
			}
			return
		}
	}
	t.Error("it is missing")
}

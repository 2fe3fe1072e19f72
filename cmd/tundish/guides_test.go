//go:build unix

package main_test

import (
	"bytes"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// TestExamplesInTheGuidesWork runs what the guides show, page by page, in the order of the page:
// every block of sh has to succeed, and to print what a block of text right behind
// it says; a console has to print what it shows. Times and ids that are made up do
// not count, and a last line "…" stands for the rest. Programs in Python have to run too; librarytest runs those in Go.
// What needs a host or a
// server, and pieces of programs, are in blocks of other kinds.
func TestExamplesInTheGuidesWork(t *testing.T) {
	pages, err := filepath.Glob("../../docs/guides/*.md")
	if err != nil || len(pages) < 5 {
		t.Fatalf("%d guides (%v)", len(pages), err)
	}
	for i, page := range pages {
		t.Run(strings.TrimSuffix(filepath.Base(page), ".md"), func(t *testing.T) {
			t.Parallel()
			if os.Getenv("TUNDISH_SLOW") != "" {
				eachDriver(t, func(t *testing.T, b build) { runGuide(t, b, page) })
				return
			}
			runGuide(t, builds[i%min(2, len(builds))], page) // the two drivers share the pages
		})
	}
}

func runGuide(t *testing.T, b build, page string) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	needTools(t, fences(string(text)))
	if strings.Contains(string(text), guideServer) {
		server := pgtest.Start(t, pgtest.Settings{})
		b.env = clientEnv(t, server.Address(""))
		text = onServer(text, b.env)
	}
	g := newGuide(t, b)
	for _, block := range fences(string(text)) {
		g.run(t, block)
	}
}

// needTools skips a guide whose blocks run a program that is not installed.
func needTools(t *testing.T, blocks []fence) {
	t.Helper()
	tools := regexp.MustCompile(`(?m)(?:^|[ (])(curl|openssl|python3) `)
	needed := []string{"git"} // for before.sh
	for _, block := range blocks {
		switch block.kind {
		case "python":
			needed = append(needed, "python3")
		case "sh", "console":
			for _, found := range tools.FindAllStringSubmatch(block.body, -1) {
				needed = append(needed, found[1])
			}
		}
	}
	for _, name := range needed {
		if _, err := exec.LookPath(name); err != nil {
			t.Skip(name, "is not installed")
		}
	}
}

// guideServer is a server in a guide.
const guideServer = "db.example.com"

// onServer puts the server of a test in the place of the one in a guide.
func onServer(text []byte, env []string) []byte {
	host := strings.TrimPrefix(env[0], "PGHOST=")
	return bytes.ReplaceAll(text, []byte(guideServer+"/mail?"), []byte("/mail?host="+host+"&"))
}

// TestCommandReferenceIsUpToDate compares the committed reference with the commands' help.
func TestCommandReferenceIsUpToDate(t *testing.T) {
	want, err := os.ReadFile("../../docs/reference.md")
	if err != nil {
		t.Fatal(err)
	}
	made := filepath.Join(t.TempDir(), "reference.md")
	if out, err := exec.CommandContext(t.Context(), builds[0].path, "gen-reference", made).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	got, err := os.ReadFile(made)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Error("docs/reference.md is not what the commands say: run make docs")
	}
}

// fence is a block of a page. Output is the text block after a block of
// commands, if there is one.
type fence struct{ kind, body, output string }

func fences(page string) []fence {
	var found []fence
	shows := false
	for i, part := range strings.Split("\n"+page, "\n```") {
		if i%2 == 0 {
			shows = strings.TrimSpace(part) == ""
			continue
		}
		kind, body, _ := strings.Cut(part, "\n")
		if kind == "text" && shows && len(found) > 0 {
			found[len(found)-1].output = body + "\n"
			continue
		}
		found = append(found, fence{kind: kind, body: body + "\n"})
	}
	return found
}

// guide is the place in which a page is tried.
type guide struct {
	folder string
	env    []string
}

func newGuide(t *testing.T, b build) guide {
	g := guide{folder: t.TempDir()}
	home, bin := filepath.Join(g.folder, "home"), filepath.Join(g.folder, "bin")
	if err := os.Mkdir(home, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := link(bin, b.path); err != nil {
		t.Fatal(err)
	}
	// In front of it stands a wrapper, for the home of the database is not HOME's.
	wrapper := filepath.Join(g.folder, "wrapper")
	script := "#!/bin/sh\nexec '" + bin + "/tundish' --config '" + g.folder + "/c.yml' \"$@\"\n"
	for path, text := range map[string]string{
		filepath.Join(wrapper, "tundish"): script, filepath.Join(g.folder, "c.yml"): "format: 1\ndatabase: mail/t.db\n",
	} {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	before, err := filepath.Abs("testdata/guides/before.sh")
	if err != nil {
		t.Fatal(err)
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	free.Close()
	_, port, _ := net.SplitHostPort(free.Addr().String())
	g.env = append(os.Environ(),
		append(b.env, "PORT="+port, "HOME="+home, "PATH="+wrapper+":"+bin+":"+os.Getenv("PATH"), "BEFORE="+before, "PYTHONDONTWRITEBYTECODE=1")...)
	g.must(t, "sh", "-c", `. "$BEFORE"; prepare`)
	return g
}

func (g guide) run(t *testing.T, block fence) {
	switch block.kind {
	case "sh":
		out := g.must(t, "sh", "-euc", ". \"$BEFORE\"\n"+block.body)
		if start, cut := strings.CutSuffix(block.output, "\n…\n"); cut && strings.HasPrefix(out, start+"\n") {
			out = block.output
		}
		if got, want := timeless(out), timeless(block.output); block.output != "" && got != want {
			t.Errorf("%s\nprints\n%s\nand not\n%s", block.body, got, want)
		}
	case "console":
		for _, part := range strings.Split("\n"+block.body, "\n$ ")[1:] {
			command, want, _ := strings.Cut(part, "\n")
			out := g.must(t, "sh", "-uc", ". \"$BEFORE\"\n"+command+"\ncode=$?; [ $code -eq 0 ] || echo \"(exit $code)\"")
			if strings.TrimRight(timeless(out), "\n") != strings.TrimRight(timeless(want), "\n") {
				t.Errorf("$ %s\nprints\n%s\nand not\n%s", command, out, want)
			}
		}
	case "yaml": // a configuration with a database, which the wrapper uses then
		if strings.Contains(block.body, "database: postgres") {
			if err := os.WriteFile(filepath.Join(g.folder, "c.yml"), []byte(block.body), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	case "python":
		g.must(t, "python3", "-c", block.body)
	}
}

func (g guide) must(t *testing.T, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env = g.folder, g.env
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s\n%v\n%s%s", strings.Join(slices.Concat([]string{name}, args), " "), err, &stdout, &stderr)
	}
	out := strings.ReplaceAll(stdout.String(), " --config "+g.folder+"/c.yml", "") // the wrapper's
	return strings.ReplaceAll(out, g.folder+"/home/", "/home/ann/")
}

// timeless replaces points in time, and the ids of entries.
func timeless(text string) string {
	text = regexp.MustCompile(`\bob_[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`).ReplaceAllString(text, "ENTRY")
	return regexp.MustCompile(`\b1[0-9]{9}\b`).ReplaceAllString(text, "TIME")
}

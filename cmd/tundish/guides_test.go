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
	"github.com/tundish-go/tundish/internal/test/isolated"
	"github.com/tundish-go/tundish/internal/test/short"
)

// TestExamplesInTheGuidesWork runs the blocks of each guide in their order. A block of sh must succeed. If a block of text
// follows it, it is an [example], as is each command of a console. A program in Python must succeed, and a configuration
// must be valid.
func TestExamplesInTheGuidesWork(t *testing.T) {
	for i, page := range guidePages(t) {
		t.Run(topicOf(page), func(t *testing.T) {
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
	g, blocks := openGuide(t, b, page)
	for _, block := range blocks {
		g.run(t, block)
	}
}

// openGuide returns the blocks of a page, and a place that has what they need.
func openGuide(t *testing.T, b build, page string) (guide, []fence) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	needTools(t, fences(string(text)))
	needsServer := strings.Contains(string(text), guideServer)
	if needsServer {
		short.Skip(t)
		server := pgtest.Start(t, pgtest.Settings{})
		b.env = clientEnv(t, server.Address(""))
		text = onServer(text, b.env)
	}
	g := newGuide(t, b)
	if needsServer {
		g.must(t, "psql", "-c", "CREATE ROLE ann LOGIN", "-c", "CREATE DATABASE app OWNER ann")
	}
	return g, fences(string(text))
}

// TestFirstPagesReachTheAgentAndLeaveOnlyMailboxes follows the README and Getting started. Any other subscription would make
// doctor fail, once an item has waited in it for an hour, and status would report any other queue at once.
func TestFirstPagesReachTheAgentAndLeaveOnlyMailboxes(t *testing.T) {
	g := newGuide(t, builds[0])
	var mail strings.Builder
	for _, page := range []string{"../../README.md", "../../docs/guides/getting-started.md"} {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, block := range fences(string(text)) {
			switch {
			case block.kind == "sh" && strings.HasPrefix(block.body, "tundish "):
				g.must(t, "sh", "-euc", block.body)
				if strings.Contains(block.body, "app.claude") {
					mail.WriteString(g.must(t, "sh", "-c", "tundish pull --due --as app.claude")) // as its hooks would
				}
			case block.kind == "console":
				for _, e := range consoleExamples(block.body) {
					g.must(t, "sh", "-euc", e.script)
				}
			}
		}

		// The pages give purge in a sentence and not in a block, because it asks before it deletes.
		for _, purge := range regexp.MustCompile("`(tundish purge \\w+)`").FindAllStringSubmatch(string(text), -1) {
			g.must(t, "sh", "-c", purge[1]+" --yes")
		}
	}

	inOrder := regexp.MustCompile(`(?s)What are you working on\?.*"service":"web".*Run the tests again\.`)
	if got := mail.String(); !inOrder.MatchString(got) || strings.Contains(got, `"ok":true`) {
		t.Errorf("the agent got\n%s\nwant a message, the failed deploy and a prompt", got)
	}
	if got := g.must(t, "sh", "-c", "tundish subscriptions --jq .subscription"); got != "mail:app.claude\nmail:fixer\n" {
		t.Errorf("the subscriptions are\n%s", got)
	}
	if got := g.must(t, "sh", "-c", "tundish status --human"); strings.Contains(got, "NEEDS YOU") {
		t.Errorf("status says\n%s", got)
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

// onServer puts the server of a test, and its administrator, in the place of those in a guide.
func onServer(text []byte, env []string) []byte {
	host := strings.TrimPrefix(env[0], "PGHOST=")
	text = regexp.MustCompile(`@\w+\.example\.com(/\w+)\?`).ReplaceAll(text, []byte("@$1?host="+host+"&"))
	text = regexp.MustCompile(`@\w+\.example\.com(/\w+)`).ReplaceAll(text, []byte("@$1?host="+host))
	return bytes.ReplaceAll(text, []byte("//ADMIN@"), []byte("//"+pgtest.User+"@"))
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

// fence is a block of a page. Its kind is the rest of its first line. Output is the text block right behind it, if there
// is one.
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
	folder        string
	env           []string
	hasNoTerminal bool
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
	if testing.Short() { // the long tests keep the hooks' default
		g.env = append(g.env, isolated.PatientHooks)
	}
	g.must(t, "sh", "-c", `. "$BEFORE"; prepare`)
	return g
}

func (g guide) run(t *testing.T, block fence) {
	switch block.kind {
	case "sh":
		if block.output != "" {
			g.try(t, example{script: block.body, output: block.output})
			return
		}
		g.must(t, "sh", "-euc", ". \"$BEFORE\"\n"+block.body)
	case "console":
		for _, e := range consoleExamples(block.body) {
			g.try(t, e)
		}
	case "yaml":
		if isConfiguration(block) {
			g.tryConfiguration(t, block.body)
		}
	case "python":
		g.must(t, "python3", "-c", block.body)
	}
}

// tryConfiguration demands that tundish accepts a configuration. If that names a server, the next blocks use it.
func (g guide) tryConfiguration(t *testing.T, text string) {
	t.Helper()
	name := "shown.yml"
	if strings.Contains(text, "database: postgres") {
		name = "c.yml"
	}
	if err := os.WriteFile(filepath.Join(g.folder, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	g.must(t, filepath.Join(g.folder, "bin", "tundish"), "--config", name, "--db", "none.db", "list")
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
	return g.asForReader(stdout.String())
}

// asForReader removes the wrapper's flag from an output, and gives it the paths of a default installation.
func (g guide) asForReader(output string) string {
	return strings.NewReplacer(
		" --config "+g.folder+"/c.yml", "",
		g.folder+"/home/", "/home/ann/",
		g.folder+"/mail/t.", "/home/ann/.local/state/tundish/tundish.",
	).Replace(output)
}

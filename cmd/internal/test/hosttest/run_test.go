//go:build linux

package hosttest_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

const (
	// who is the agent where it has a name, and queue the queue that it subscribes to.
	who   = "agent"
	queue = "build"

	// person is the login name of the user.
	person = "tester"

	// prompt is what a person asks.
	prompt = "Say hello."

	// patience bounds a run. A loaded machine starts a host in most of a minute.
	patience = 2 * time.Minute
)

// run is a user with a fresh home folder, and their hosts.
type run struct {
	t          *testing.T
	root       string // all of the run
	home, work string
	temp, bin  string
	env        []string
	model      *model
	permit     []string // flags of a host for which init can allow nothing
	plan       plan

	mu  sync.Mutex
	ids map[string]string // of the mails that were sent
}

// process is how a host is started.
type process struct {
	argv, env []string
	server    []string // started before argv, and ended when the model is settled; nil: none
	listens   string   // what the server says when it is ready
}

// newRun makes the folders and the environment, which holds nothing of the caller's. The
// hosts know the model, and nothing of tundish. The home folder is not in /tmp, where
// sandboxes may write.
func newRun(t *testing.T, hosts ...agent) *run {
	t.Helper()
	installed(t)
	root, err := os.MkdirTemp("/var/tmp", "tundish-") //nolint:usetesting // that of a run that failed is kept
	if err != nil {
		t.Fatal(err)
	}
	r := &run{t: t, root: root, home: filepath.Join(root, "home"), work: filepath.Join(root, "home", "app"), ids: map[string]string{}}
	r.temp, r.bin = filepath.Join(root, "tmp"), filepath.Join(root, "bin")
	for _, dir := range []string{r.work, r.temp, r.bin} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	r.env = []string{
		"HOME=" + r.home, "PATH=" + r.path(), "TMPDIR=" + r.temp, "TERM=dumb", "LANG=C.UTF-8", "SHELL=/bin/bash", "USER=" + person,
	}
	t.Cleanup(r.clean)
	r.install()
	r.write(filepath.Join(r.home, ".profile"), "PATH="+r.path()+"\n") // a login shell sets its own
	r.repository("app", branch)
	r.model = startModel(t)
	for _, h := range hosts {
		h.prepare(r)
	}
	return r
}

func (r *run) path() string { return r.bin + ":/usr/local/bin:/usr/bin:/bin" }

// clean ends what is left of the hosts, such as the server of Codex. It keeps the folder
// of a run that failed, with all that the model heard.
func (r *run) clean() {
	r.until("nothing is left of the hosts", func() bool {
		left := r.processes("")
		for _, id := range left {
			_ = syscall.Kill(id, syscall.SIGKILL)
		}
		return left == nil
	})
	if !r.t.Failed() {
		os.RemoveAll(r.root)
		return
	}
	if r.model != nil {
		r.writeJSON(filepath.Join(r.root, "requests.json"), r.model.heard())
	}
	r.t.Logf("kept: %s", r.root)
}

// install puts both programs into the run's own folder, where nobody builds them
// again meanwhile.
func (r *run) install() {
	program := os.Getenv("TUNDISH_PROGRAM")
	if program == "" {
		r.t.Fatal("TUNDISH_PROGRAM does not name the program: run make hosts")
	}
	program = absolute(r.t, program)
	node, err := exec.LookPath("node")
	if err != nil {
		r.t.Fatal(err)
	}
	r.command(r.env, "ln", "-s", node, r.bin)
	for _, beside := range []string{"", "-net"} {
		// A copy by this process would stay open for writing in the forks of parallel tests.
		r.command(r.env, "cp", program+beside, filepath.Join(r.bin, "tundish"+beside))
	}
}

// link puts an installed host on the PATH.
func (r *run) link(name, pattern string) {
	r.t.Helper()
	if err := os.Symlink(need(r.t, pattern), filepath.Join(r.bin, name)); err != nil {
		r.t.Fatal(err)
	}
}

// command runs a command that has to succeed, and gives its output.
func (r *run) command(env []string, argv ...string) string {
	r.t.Helper()
	out, err := r.try(env, argv...)
	if err != nil {
		r.t.Fatal(err)
	}
	return out
}

// try runs a command, and gives its output.
func (r *run) try(env []string, argv ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience) // also while a test cleans up
	defer cancel()
	cmd := exec.CommandContext(ctx, "env", argv...) // which looks at the run's PATH
	cmd.Dir, cmd.Env = r.work, env
	out, err := cmd.Output()
	if err != nil {
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			out = append(out, exit.Stderr...)
		}
		err = fmt.Errorf("%s: %w\n%s", strings.Join(argv, " "), err, out)
	}
	return strings.TrimSpace(string(out)), err
}

// tundish runs the program under test.
func (r *run) tundish(args ...string) string {
	r.t.Helper()
	return r.command(r.env, append([]string{"tundish"}, args...)...)
}

// execute lets a host live, and ends what is left of it.
func (r *run) execute(p process) {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	if p.server != nil {
		server := r.start(p.server, p.env, "server.txt")
		defer server.kill()
		r.until("the server listens", func() bool { return strings.Contains(r.read(filepath.Join(r.root, "server.txt")), p.listens) })
	}
	client := r.start(p.argv, p.env, "output.txt")
	select {
	case err := <-client.ended:
		if err != nil {
			r.t.Errorf("the host ended with %v", err)
		}
	case <-ctx.Done():
		r.t.Errorf("the host did not end within %v", patience)
	}
	client.kill()
	if p.server != nil {
		select {
		case <-r.model.settled:
		case <-ctx.Done():
			r.t.Errorf("the model did not come to an end within %v", patience)
		}
	}
}

// child is a process with a process group of its own.
type child struct {
	cmd   *exec.Cmd
	ended chan error
}

// start starts a process whose output goes to a file in the run's folder.
func (r *run) start(argv, env []string, output string) child {
	r.t.Helper()
	file, err := os.Create(filepath.Join(r.root, output))
	if err != nil {
		r.t.Fatal(err)
	}
	defer file.Close()
	c := child{exec.Command("env", argv...), make(chan error, 1)}
	c.cmd.Dir, c.cmd.Env = r.work, append(append([]string{}, r.env...), env...)
	c.cmd.Stdout, c.cmd.Stderr = file, file
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := c.cmd.Start(); err != nil {
		r.t.Fatal(err)
	}
	go func() {
		c.ended <- c.cmd.Wait()
		close(c.ended)
	}()
	return c
}

// kill ends all that is left of the group, and waits for its leader.
func (c child) kill() {
	_ = syscall.Kill(-c.cmd.Process.Pid, syscall.SIGKILL)
	for range c.ended { // closed behind the error
	}
}

func (r *run) read(path string) string {
	r.t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		r.t.Fatal(err)
	}
	return string(text)
}

// write writes a file that only its owner reads.
func (r *run) write(path, text string) {
	r.t.Helper()
	err := os.MkdirAll(filepath.Dir(path), 0o700)
	if err == nil {
		err = os.WriteFile(path, []byte(text), 0o600)
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *run) writeJSON(path string, value any) {
	r.t.Helper()
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		r.t.Fatal(err)
	}
	r.write(path, string(text)+"\n")
}

// set sets a key in a file of JSON.
func (r *run) set(path, key string, value any) {
	r.t.Helper()
	var settings object
	if err := json.Unmarshal([]byte(r.read(path)), &settings); err != nil {
		r.t.Fatal(err)
	}
	settings[key] = value
	r.writeJSON(path, settings)
}

package settings

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// waking is the desk's host, with the wish that mail wakes idle sessions.
func (d desk) waking(flags ...string) desk {
	d.wake = Options{Wake: On, WakeFlags: flags}
	return d
}

// With --wake there are hooks that wait for mail beside those that pull, and a
// removal gives back the bytes. A later init without --wake keeps them up to date.
// Rules: WAKE-1.1, WAKE-1.2
func TestInitAndRemoveWithWakeLeaveTheBytes(t *testing.T) {
	for _, host := range []string{"claude-code", "codex"} {
		for name, before := range samples(t, host) {
			t.Run(host+"/"+name, func(t *testing.T) {
				t.Parallel()
				d := newDesk(t, host)
				if before != nil {
					d.write(t, before)
				}
				d.waking("--every", "5m").init(t, "ann")
				d.waits(t, "ann", "--every", "5m")
				once := d.read(t)
				if c := d.waking("--every", "5m").init(t, "ann"); !c.IsEmpty() {
					t.Errorf("the same again is a change:\n%s", c.Diff())
				}
				if c := d.init(t, "bob"); c.EditedCopy != "" {
					t.Errorf("a copy %s is kept of what init wrote", c.EditedCopy)
				}
				d.waits(t, "bob", "--every", "5m")
				d.waking().init(t, "bob")
				d.waits(t, "bob")
				if c := d.waking("--every", "5m").init(t, "ann"); !bytes.Equal(d.read(t), once) {
					t.Errorf("the file is not as init made it first:\n%s", c.Diff())
				}
				d.remove(t)
				d.same(t, before)
				d.init(t, "ann")
				d.waking().init(t, "ann")
				d.remove(t)
				d.same(t, before)
			})
		}
	}
}

// waits fails unless hooks wait for the mail of who at the host's events.
func (d desk) waits(t *testing.T, who string, flags ...string) {
	t.Helper()
	found, err := d.host.hookFile.editor.find(d.read(t))
	if err != nil {
		t.Fatal(err)
	}
	var events []string
	want := slices.Concat([]string{"/opt/my tools/tundish", "wake", d.host.Name, "--as", who}, flags)
	for _, at := range found {
		if isWakeCommand(at.words) {
			events = append(events, at.event)
			if !slices.Equal(at.words, want) || at.unguarded {
				t.Errorf("%s runs %q, want %q", at.event, at.words, want)
			}
		}
	}
	slices.Sort(events)
	if !slices.Equal(events, slices.Sorted(slices.Values(d.host.wakeEvents))) || len(found) != len(events)+len(d.host.installed()) {
		t.Errorf("hooks wait at %q, want %q", events, d.host.wakeEvents)
	}
}

// Claude Code gets a hook that runs in the background for 20 days.
// Rules: WAKE-1.1, WAKE-1.7
func TestClaudeCodeGetsABackgroundHookFor20Days(t *testing.T) {
	d := newDesk(t, "claude-code").waking()
	d.init(t, "ann")
	if text := d.read(t); bytes.Count(text, []byte(`"asyncRewake": true`)) != 4 || bytes.Count(text, []byte(`"timeout": 1728000`)) != 4 {
		t.Errorf("the file is\n%s", text)
	}
	words := d.host.Command(program(t, d), "ann")
	applied(t, func() (*Change, error) { return d.plan(d.place, words) })
	if r := d.check(d.place, "ann"); !r.Wakes || !r.Delivers {
		t.Errorf("the report is %+v", r)
	}
	d.write(t, bytes.Replace(d.read(t), []byte(" wake claude-code --as ann"), []byte(" wake claude-code --as eve"), 1))
	if r := d.check(d.place, "ann"); r.Wakes || r.Delivers || !strings.Contains(says(r, Bad), "waits for the mail of eve") {
		t.Errorf("the report is %+v", r)
	}
}

// The line of a hook that wakes says 2 only for mail, in each shell.
// Rules: WAKE-3.1
func TestOnlyMailExitsWith2(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no guard")
	}
	shells := 0
	for _, shell := range []string{"sh", "dash", "bash", "zsh", "busybox"} {
		path, err := exec.LookPath(shell)
		if err != nil {
			continue
		}
		shells++
		for command, want := range map[string]int{
			"exit 0": 0, "exit 10": 2, "exit 1": 1, "exit 2": 1, "exit 3": 1, "exit 127": 1, "kill -9 $$": 1, "kill -2 $$": 1,
		} {
			script := wakeGuard()[3]
			args := []string{"-c", script, "/bin/sh", "-c", command}
			if shell == "busybox" {
				args = append([]string{"sh"}, args...)
			}
			cmd := exec.Command(path, args...)
			if _ = cmd.Run(); cmd.ProcessState.ExitCode() != want {
				t.Errorf("%s: %q becomes %d, want %d", shell, command, cmd.ProcessState.ExitCode(), want)
			}
		}
		if out, err := exec.Command(path, "-c", wakeGuard()[3], "/no/such/program").CombinedOutput(); shell != "busybox" && (err != nil || len(out) > 0) {
			t.Errorf("%s: without the program: %v\n%s", shell, err, out)
		}
	}
	t.Logf("%d shells", shells)
}

// Each version's text of a script is known, so that a file of an earlier version is
// not taken for one that somebody edited.
// Rules: SETUP-4.4
func TestEachVersionOfAScriptIsKnown(t *testing.T) {
	for _, host := range All() {
		for _, m := range append(host.wakeFiles, host.hookFile) {
			if s, is := m.editor.(script); is && s.sums[len(s.sums)-1] != sumOf(s.text) {
				t.Errorf("%s: add %q to the sums of the script", m.name, sumOf(s.text))
			}
		}
	}
}

// Rules: SETUP-4.4, SETUP-6.6
func TestAScriptOfAnEarlierReleaseIsNamedAndRenewed(t *testing.T) {
	d := newDesk(t, "opencode")
	d.waking().all(t, "ann")
	outdated := func() (paths []string) {
		for _, f := range d.host.Check(d.place, Expected{}).Findings {
			if path, _, isOutdated := strings.Cut(f.What, " is from an earlier release"); isOutdated {
				paths = append(paths, path)
			}
		}
		return paths
	}
	if got := outdated(); got != nil {
		t.Fatalf("new scripts are called outdated: %q", got)
	}

	// In the next release, both scripts have another line.
	var want []string
	for _, managed := range []*managedFile{&d.host.hookFile, &d.host.wakeFiles[0]} {
		next := managed.editor.(script)
		next.text += "// later\n"
		next.sums = append(next.sums, sumOf(next.text))
		managed.editor = next
		want = append(want, managed.path(d.place))
	}
	if got := outdated(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	d.all(t, "ann")
	if got, files := outdated(), d.files(t); got != nil || strings.Contains(files, "before-tundish") {
		t.Errorf("init leaves %q outdated, and these files:\n%s", got, files)
	}
}

// Some hosts need files of their own for --wake: they come with it, follow a later init
// and go with --remove, while the rest of a user's file keeps its bytes.
// Rules: WAKE-1.1, WAKE-1.2
func TestExtraFilesForWakeComeAndGoWithIt(t *testing.T) {
	for _, host := range []string{"opencode", "copilot", "pi"} {
		for _, before := range []string{"", "{}\n", "{\n  // mine\n  \"theme\": \"dark\",\n}\n", `{"plugin":["./a.js"],"x":1}`, "{\n\t\"plugin\": [\n\t\t\"./a.js\"\n\t]\n}"} {
			d := newDesk(t, host)
			file := d.host.wakeFiles[len(d.host.wakeFiles)-1].path(d.place)
			if strings.HasSuffix(file, ".json") && before != "" {
				desk{path: file}.write(t, []byte(before))
			}
			d.all(t, "ann")
			if d.wakes(t) {
				t.Errorf("%s: without --wake, mail wakes", host)
			}
			d.waking("--every", "5m").all(t, "ann")
			d.all(t, "bob")
			if !d.wakes(t) {
				t.Errorf("%s: with --wake, mail does not wake", host)
			}
			text := desk{path: d.host.wakeFiles[0].path(d.place)}.read(t)
			if want := `"wake", "` + host + `", "--as", "bob", "--every", "5m"]`; !bytes.Contains(text, []byte(want)) {
				t.Errorf("%s has no %s", text, want)
			}
			changes, err := d.host.PlanRemoval(d.place)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range changes {
				if err := c.Apply(); err != nil || c.EditedCopy != "" {
					t.Fatal(c.EditedCopy, err)
				}
			}
			if got := string(desk{path: file}.read(t)); strings.HasSuffix(file, ".json") && got != before {
				t.Errorf("%s is %q, want %q", file, got, before)
			}
			if companion := d.host.companion; companion != nil {
				os.Remove(filepath.Dir(companion.path(d.place))) // init removes the folder if it is empty
			}
			if d.wakes(t) || d.files(t) != ".\n" {
				t.Errorf("%s leaves %s", host, d.files(t))
			}
		}
	}
}

// all is init, with the files beside.
func (d desk) all(t *testing.T, who string) {
	t.Helper()
	changes, err := d.host.PlanInstall(d.place, d.options(d.host.Command(program(t, d), who)))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range changes {
		if err := c.Apply(); err != nil || c.EditedCopy != "" {
			t.Fatal(c.EditedCopy, err)
		}
	}
}

func (d desk) wakes(t *testing.T) bool {
	t.Helper()
	return d.check(d.place, "").Wakes
}

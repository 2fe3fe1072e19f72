//go:build linux && amd64

package interop_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/internal/test/short"
)

// The tests of this file inflict a fault at each call with which a command changes a file. Usually they leave out the
// calls on temporary files and folders. With TUNDISH_LONG=1, as in make faults, they try those too, and further commands.

// callFault is what happens at the chosen call.
type callFault string

const (
	killedAtCall callFault = "kill"  // the process is killed before it
	failsOnce    callFault = "eio"   // it fails
	fillsDisk    callFault = "full"  // it fails, and so does each later call that needs space
	pausedAtCall callFault = "pause" // another program acts before it
)

// sweep is a command, and the faults to inflict on it.
type sweep struct {
	start     *site // is copied for each trial
	b         binary
	args      []string
	faults    []callFault
	meanwhile func(s *site) (finish func()) // acts during a pause
	judge     func(s *site, fault callFault, r result)
}

// run tries each fault at each call, as a subtest.
func (w sweep) run(t *testing.T) {
	t.Helper()
	places, tried := w.trial(t, "", ""), 0
	for i, place := range places {
		kind, _, _ := strings.Cut(place, " #")
		isLike := func(j int) bool { return 0 <= j && j < len(places) && strings.HasPrefix(places[j], kind+" #") }
		isPrivate := strings.Contains(place, ".part") && !strings.HasPrefix(place, "rename") && !strings.HasPrefix(place, "link")
		isMinor := isPrivate || strings.Contains(place, "of a folder") || isLike(i+1) && !strings.HasSuffix(kind, "of the database")
		if isLike(i-1) && isLike(i+1) || isMinor && !long() {
			continue
		}
		for _, fault := range w.faults {
			changesNoContent := strings.Contains(kind, "sync of")
			if changesNoContent && (fault == killedAtCall || fault == pausedAtCall) {
				continue
			}
			tried++
			t.Run(string(fault)+" "+place, func(t *testing.T) { w.trial(t, fault, place) })
		}
	}
	if tried < len(w.faults) {
		t.Errorf("only %d trials at %q", tried, places)
	}
}

// trial runs the command on a copy of the start, and judges the outcome. It returns the places that it has passed.
func (w sweep) trial(t *testing.T, fault callFault, target string) (places []string) {
	t.Helper()
	s := w.start.copyAll(t)
	var stdout, stderr bytes.Buffer
	cmd := s.command(w.b, w.args...)
	cmd.Stdout, cmd.Stderr, cmd.Dir = &stdout, &stderr, s.dir

	counts, isReached, finish := map[string]int{}, false, func() {}
	var failure syscall.Errno // of the call that has just begun
	enter := func(c call) (kill bool) {
		failure = 0
		if c.fd == 1 || c.name == "exit" || c.name == "open" && !c.made || strings.HasSuffix(c.path, "-shm") {
			return false
		}
		kind := withoutRandomNumbers(c.what(s.db))
		counts[kind]++
		places = append(places, fmt.Sprintf("%s #%d", kind, counts[kind]))
		isTarget := places[len(places)-1] == target
		isReached = isReached || isTarget

		switch {
		case fault == failsOnce && isTarget:
			failure = syscall.EIO
		case fault == fillsDisk && isReached && c.name != "unlink" && c.name != "ftruncate":
			failure = syscall.ENOSPC
		case fault == pausedAtCall && isTarget:
			finish = w.meanwhile(s)
		}
		return fault == killedAtCall && isTarget
	}

	code, err := (&tracer{root: s.dir, enter: enter, tamper: failCalls(&failure)}).run(cmd)
	finish()
	must(t, err)
	message := strings.ReplaceAll(stderr.String(), s.dir, "") // that folder is named after the subtest
	if strings.Contains(message, ".part") || strings.Contains(message, "goroutine ") {
		t.Errorf("the command crashes, or names a temporary file: %s", &stderr)
	}
	w.judge(s, fault, result{code: code, stdout: stdout.String(), stderr: stderr.String()})
	return places
}

// withoutRandomNumbers removes the numbers from the names of temporary files.
func withoutRandomNumbers(text string) string {
	parts := strings.Split(text, ".")
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return strings.Trim(part, "0123456789") == "" }), ".")
}

// failCalls returns a function for tracer.tamper. It replaces each call at whose beginning *failure is not 0 by one
// that does not exist, and then replaces that one's error.
func failCalls(failure *syscall.Errno) func(tid int, isEnd bool) error {
	byThread := map[int]syscall.Errno{}
	return func(tid int, isEnd bool) error {
		if !isEnd {
			byThread[tid] = *failure
		}
		if byThread[tid] == 0 {
			return nil
		}

		var registers unix.PtraceRegs
		if err := unix.PtraceGetRegs(tid, &registers); err != nil {
			return err
		}
		if isEnd {
			registers.Rax = -uint64(byThread[tid])
		} else {
			registers.Orig_rax = ^uint64(0)
		}
		return unix.PtraceSetRegs(tid, &registers)
	}
}

// copyAll returns a site with a copy of all files of s.
func (s *site) copyAll(t *testing.T) *site {
	t.Helper()
	other := newSite(t)
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", s.dir+"/.", other.dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return other
}

// filledSite is backedUpSite with a ninth item, which is only in the log.
func filledSite(t *testing.T, b binary) *site {
	t.Helper()
	s, _ := backedUpSite(t, b)
	leave := s.connect().close // so that nobody folds the log
	s.ok(b, "publish", "q", `"item-9 later"`)
	leave()
	return s
}

// isStored reports whether a text is in the database, or in a copy that restore has kept.
func (s *site) isStored(text string) bool {
	s.t.Helper()
	paths, err := filepath.Glob(filepath.Join(filepath.Dir(s.db), "t.*"))
	must(s.t, err)
	return slices.ContainsFunc(paths, func(path string) bool {
		content, _ := os.ReadFile(path)
		return !strings.Contains(path, ".part") && bytes.Contains(content, []byte(text))
	})
}

// Rules: CARE-3.3, CARE-3.6, STO-5.20
func TestRestoreSurvivesAFaultAtEachCall(t *testing.T) {
	short.Skip(t)
	needTracer(t)
	all := []callFault{killedAtCall, failsOnce, fillsDisk, pausedAtCall}
	for _, scene := range []struct {
		name   string
		spoil  func(*site)
		faults []callFault
	}{
		{name: "bad page", spoil: (*site).spoilPage, faults: scale([]callFault{killedAtCall, failsOnce, pausedAtCall}, all)},
		{name: "bad header", spoil: (*site).spoilHeader, faults: scale([]callFault{killedAtCall}, all)},
		{name: "healthy", spoil: func(*site) {}, faults: scale([]callFault{fillsDisk}, all)},
	} {
		t.Run(scene.name, func(t *testing.T) {
			onEach(t, func(t *testing.T, b binary) {
				start := filledSite(t, b)
				scene.spoil(start)
				r := &restoreJudge{b: b}
				sweep{start: start, b: b, args: []string{"restore", "b.db"}, faults: scene.faults, meanwhile: r.publishMeanwhile, judge: r.judge}.run(t)
			})
		})
	}
}

// restoreJudge judges the trials of a restore.
type restoreJudge struct {
	b         binary
	published []result // during and after the present trial
}

// publishMeanwhile starts a publisher, and gives it a moment. It may have to wait for the paused restore.
func (j *restoreJudge) publishMeanwhile(s *site) (finish func()) {
	var r result
	done := make(chan struct{})
	go func() {
		defer close(done)
		r = s.run(j.b, "publish", "side", `"extra-0."`)
	}()
	select {
	case <-done:
	case <-time.After(200 * time.Millisecond):
	}
	return func() {
		<-done
		j.published = append(j.published, r)
	}
}

func (j *restoreJudge) publish(s *site) result {
	j.published = append(j.published, s.run(j.b, "publish", "side", fmt.Sprintf(`"extra-%d."`, len(j.published))))
	return j.published[len(j.published)-1]
}

func (j *restoreJudge) judge(s *site, _ callFault, r result) {
	t := s.t
	defer func() { j.published = nil }()
	if r.code != 0 {
		listed := s.run(j.b, "list", "q")
		hasTakenEffect := listed.code == 0 && !strings.Contains(listed.stdout, "item-9")
		if r.code > 0 && hasTakenEffect && !strings.Contains(r.stderr, "restore again") {
			t.Errorf("the restore has taken effect, but says: %s", r.stderr)
		}
		j.publish(s) // programs go on while the user reads the error
		s.succeeds(j.b, "restore", filepath.Join(s.dir, "b.db"))
	}

	if listed := s.ok(j.b, "list", "q"); s.ok(j.b, "check") != "ok\n" || strings.Count(listed, "item-") != 8 {
		t.Errorf("after exit %d, the database is not the backup: %.300s", r.code, listed)
	}
	if last := j.publish(s); last.code != 0 {
		t.Errorf("publish fails afterwards: %s", last.stderr)
	}
	if !s.isStored("item-9 later") {
		t.Error("the item after the backup is in no file")
	}

	highest := int64(9)
	for n, p := range j.published {
		if p.code != 0 {
			continue
		}
		if id(t, p.stdout) <= highest || !s.isStored(fmt.Sprintf("extra-%d.", n)) {
			t.Errorf("publisher %d got the id %s after %d, or its item is lost", n, strings.TrimSpace(p.stdout), highest)
		}
		highest = id(t, p.stdout)
	}
}

// Rules: STO-5.13, STO-5.20
func TestAFailedPublishIsNotStoredUnlessItSaysThatItMayBe(t *testing.T) {
	short.Skip(t)
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		publish, saidUnknown, saidFailed := []string{"publish", "q", `"item-10"`, "--dedupe", "once"}, 0, 0
		judge := func(s *site, _ callFault, r result) {
			isUnknown := r.code == 1 && strings.Contains(r.stderr, "unknown whether") && strings.Contains(r.stderr, "safe to repeat")
			isStored := strings.Contains(s.ok(b, "list", "q"), "item-10")
			switch {
			case isUnknown:
				saidUnknown++
			case isStored != (r.code == 0):
				s.t.Errorf("exit %d, but stored is %t: %s", r.code, isStored, r.stderr)
			case !isStored:
				saidFailed++
			}
			if again := id(s.t, s.succeeds(b, publish...)); again != 10 {
				s.t.Errorf("the repeat gets the id %d", again)
			}
		}
		sweep{start: filledSite(t, b), b: b, args: publish, faults: []callFault{fillsDisk}, judge: judge}.run(t)
		if saidUnknown == 0 || saidFailed == 0 {
			t.Errorf("%d outcomes were unknown, and %d were failures; want some of each", saidUnknown, saidFailed)
		}
	})
}

// underOwnName returns a copy of a build with the name tundish, which init demands.
func underOwnName(t *testing.T, b binary) binary {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tundish")
	must(t, exec.CommandContext(t.Context(), "cp", b.path, path).Run())
	return binary{name: b.name, path: path}
}

// A file with a second name is written in place.
// Rules: SETUP-4.5, SETUP-4.7
func TestRemovalInPlaceSurvivesAFaultAtEachCall(t *testing.T) {
	short.Skip(t)
	needTracer(t)
	const original = `{"model": "opus"}` + "\n"
	b, start := underOwnName(t, binaries[0]), newSite(t)
	write(t, filepath.Join(start.dir, ".claude", "settings.json"), original)
	must(t, os.Link(filepath.Join(start.dir, ".claude", "settings.json"), filepath.Join(start.dir, "linked.json")))
	start.succeeds(b, "init", "claude-code", "--yes")

	judge := func(s *site, _ callFault, _ result) {
		linked := filepath.Join(s.dir, "linked.json")
		if text, _ := os.ReadFile(linked); !json.Valid(text) {
			s.t.Errorf("the settings are %q", text)
		}
		s.succeeds(b, "init", "--remove")
		copies, _ := filepath.Glob(filepath.Join(s.dir, ".claude", "settings.json.*"))
		if text, _ := os.ReadFile(linked); string(text) != original || len(copies) > 0 {
			s.t.Errorf("a second removal leaves %q and %q", text, copies)
		}
	}
	sweep{start: start, b: b, args: []string{"init", "--remove"}, faults: []callFault{killedAtCall, failsOnce}, judge: judge}.run(t)
}

// Rules: SETUP-4.2, SETUP-4.3, SETUP-4.7
func TestInitSurvivesAFaultAtEachCall(t *testing.T) {
	short.Skip(t)
	needTracer(t)
	const original = `{"env": {"TOKEN": "secret"}}` + "\n"
	b, install := underOwnName(t, binaries[0]), []string{"init", "claude-code", "--yes"}
	settingsOf := func(s *site) string { return filepath.Join(s.dir, ".claude", "settings.json") }
	start := newSite(t)
	start.ok(b, "publish", "q", "1")
	write(t, settingsOf(start), original)

	wasUnchanged := false // when the host saved the file
	saveAsHost := func(s *site) func() {
		text, err := os.ReadFile(settingsOf(s))
		must(s.t, err)
		temporary, _ := filepath.Glob(settingsOf(s) + ".[0-9]*.part")
		wasUnchanged = string(text) == original && len(temporary) == 0 // otherwise init may have made its last check
		write(s.t, settingsOf(s), strings.Replace(string(text), "secret", "secret, renewed", 1))
		return func() {}
	}
	judge := func(s *site, fault callFault, r result) {
		text, err := os.ReadFile(settingsOf(s))
		isWhole := err == nil && bytes.Contains(text, []byte("secret")) && bytes.HasSuffix(text, []byte("}\n"))
		if !isWhole || r.code == 0 && !bytes.Contains(text, []byte("--hook")) {
			s.t.Errorf("after exit %d, the settings are %q, %v", r.code, text, err)
		}
		if fault == pausedAtCall && wasUnchanged && !bytes.Contains(text, []byte("renewed")) {
			s.t.Errorf("after exit %d, the host's change is gone", r.code)
		}

		s.succeeds(b, install...)
		if text, _ := os.ReadFile(settingsOf(s)); !bytes.Contains(text, []byte("--hook")) {
			s.t.Errorf("after a second init, the settings are %q", text)
		}
		left, _ := filepath.Glob(filepath.Join(s.dir, ".claude", "*.part"))
		if len(left) > 0 {
			s.t.Errorf("a second init leaves %q", left)
		}
	}
	faults := scale([]callFault{killedAtCall, pausedAtCall}, []callFault{killedAtCall, failsOnce, fillsDisk, pausedAtCall})
	sweep{start: start, b: b, args: install, faults: faults, meanwhile: saveAsHost, judge: judge}.run(t)
}

// Rules: CARE-2.2
func TestBackupSurvivesAFaultAtEachCall(t *testing.T) {
	if !long() {
		t.Skip("TUNDISH_LONG=1 runs it")
	}
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		judge := func(s *site, _ callFault, r result) {
			backup := s.at(filepath.Join(s.dir, "new.db"))
			if _, err := os.Stat(backup.db); err != nil && r.code != 0 {
				return
			}
			if listed := backup.ok(b, "list", "q"); strings.Count(listed, "item-") != 9 {
				s.t.Errorf("after exit %d, the backup has %.300q", r.code, listed)
			}
		}
		faults := []callFault{killedAtCall, failsOnce, fillsDisk}
		sweep{start: filledSite(t, b), b: b, args: []string{"backup", "new.db"}, faults: faults, judge: judge}.run(t)
	})
}

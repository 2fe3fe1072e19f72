package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

var (
	pytestListTitle = regexp.MustCompile(`^=+ short test summary info =+`)
	pytestResult    = regexp.MustCompile(`^(PASSED|SKIPPED|FAILED|ERROR) (\S+?(?:\[.*?\])?)(?: - (.*))?\n`)
	logged          = regexp.MustCompile(`^ {4}\S+\.go:\d+: ?(.*)`)
	scriptSkip      = regexp.MustCompile(`^\s+> ((?:\[\S+\] )*)skip\b ?(.*)`)
)

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
}

// recorder turns events back into the short output of go test, and collects the results.
type recorder struct {
	held         map[string][]event // the output of each package that is still running
	results      []result
	isShort      bool // the command has -short or --short, so its long tests are meant to be skipped
	inPytestList bool // pytest has begun its list of results
	progress
}

// record runs a command, prints its output, and appends its results to the log. After each
// interval, it says how far the command is. It fails if the command does.
func record(out io.Writer, log string, cmd *exec.Cmd, interval time.Duration) error {
	cmd.Stderr = os.Stderr
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}

	isShort := slices.Contains(cmd.Args, "-short") || slices.Contains(cmd.Args, "--short")
	r := recorder{held: map[string][]event{}, isShort: isShort, progress: progress{passed: map[string]int{}}}
	start, ticks, lines := time.Now(), time.Tick(interval), linesOf(pipe)
	for {
		select { // errors of out are ignored: the exit status tells the result too
		case <-ticks:
			_, _ = io.WriteString(out, r.report(time.Since(start)))
		case line, more := <-lines:
			if !more {
				return r.finish(cmd, log)
			}
			_, _ = io.WriteString(out, r.take(line))
		}
	}
}

// linesOf sends the lines of a pipe, however long they are, until its end.
func linesOf(pipe io.Reader) <-chan string {
	lines := make(chan string)
	go func() {
		defer close(lines)
		for reader := bufio.NewReader(pipe); ; {
			line, err := reader.ReadString('\n')
			lines <- line
			if err != nil {
				return
			}
		}
	}()
	return lines
}

// take reads a line of the command's output, and returns what to print now.
func (r *recorder) take(line string) string {
	var e event
	if json.Unmarshal([]byte(line), &e) != nil || e.Action == "" {
		return r.takeText(line)
	}

	r.count(e)
	pkg := strings.TrimPrefix(e.Package, module)
	switch {
	case e.Action == "build-output":
		return e.Output
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
		r.held[e.Package] = append(r.held[e.Package], e)
	case e.Action == "fail" && e.Test != "":
		r.results = append(r.results, result{failed, pkg, e.Test, r.lastMessage(e)})
	case e.Action == "fail":
		if !slices.ContainsFunc(only(r.results, failed), func(failure result) bool { return failure.pkg == pkg }) {
			r.results = append(r.results, result{failed, pkg, "", "the package did not compile, or its tests did not finish"})
		}
		// The remaining output belongs to tests that failed or never finished.
		return strings.Join(r.release(e.Package, func(event) bool { return true }), "")
	case e.Action == "pass" || e.Action == "skip":
		output := r.release(e.Package, func(held event) bool { return held.Test == e.Test })
		switch {
		case e.Test != "" && e.Action == "skip":
			r.addSkip(pkg, e.Test, reason(output))
		case e.Test != "":
			r.results = append(r.results, result{passed, pkg, e.Test, ""})
		case e.Action == "pass" && len(output) > 0:
			return output[len(output)-1]
		}
	}
	return ""
}

// takeText reads a line that is not an event of go test. Of pytest's list of results, it prints only the failures.
func (r *recorder) takeText(line string) string {
	if pytestListTitle.MatchString(line) {
		r.inPytestList = true
		return ""
	}
	m := pytestResult.FindStringSubmatch(line)
	if m == nil || !r.inPytestList {
		return line
	}

	switch word, test, message := m[1], m[2], m[3]; word {
	case "PASSED":
		r.results = append(r.results, result{passed, "python", test, ""})
	case "SKIPPED":
		r.addSkip("python", test, strings.TrimPrefix(message, "Skipped: "))
	default:
		r.results = append(r.results, result{failed, "python", test, ""})
		return line
	}
	return ""
}

func (r *recorder) addSkip(pkg, test, reason string) {
	if r.isShort && strings.HasPrefix(reason, short.Reason) {
		r.results = append(r.results, result{skippedLong, pkg, test, short.Reason + ", which make test-all runs"})
		return
	}
	r.results = append(r.results, result{skipped, pkg, test, reason})
}

// finish waits for the command and writes the log. A command that fails without a failed test counts as one failure.
func (r *recorder) finish(cmd *exec.Cmd, log string) error {
	err := cmd.Wait()
	if err != nil && len(only(r.results, failed)) == 0 {
		r.results = append(r.results, result{failed, "make", cmd.Args[0], err.Error()})
	}
	return errors.Join(err, appendLog(log, r.results))
}

// release removes a part of a package's output and returns it.
func (r *recorder) release(pkg string, wanted func(event) bool) []string {
	var output []string
	r.held[pkg] = slices.DeleteFunc(r.held[pkg], func(e event) bool {
		if wanted(e) {
			output = append(output, e.Output)
		}
		return wanted(e)
	})
	return output
}

// lastMessage returns the last message of the test that an event is about. The output stays held.
func (r *recorder) lastMessage(e event) string {
	var output []string
	for _, held := range r.held[e.Package] {
		if held.Test == e.Test {
			output = append(output, held.Output)
		}
	}
	return reason(output)
}

// reason finds why a test failed or was skipped: in its last message, or in a script's last skip command.
func reason(output []string) string {
	var last string
	for _, line := range output {
		if m := scriptSkip.FindStringSubmatch(line); m != nil {
			last = cmp.Or(strings.Trim(m[2], "'"), m[1])
		} else if m := logged.FindStringSubmatch(line); m != nil {
			last = cmp.Or(m[1], last)
		}
	}
	return cmp.Or(strings.TrimSpace(last), "no reason given")
}

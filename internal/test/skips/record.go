package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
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
	pytestSkip = regexp.MustCompile(`^SKIPPED \[\d+\] ([^:]+)(?::\d+)?: (.*)`)
	logged     = regexp.MustCompile(`^ {4}\S+\.go:\d+: ?(.*)`)
	scriptSkip = regexp.MustCompile(`^\s+> ((?:\[\S+\] )*)skip\b ?(.*)`)
)

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
}

// recorder turns events back into the short output of go test, and collects the skips.
type recorder struct {
	held    map[string][]event // the output of each package that is still running
	skipped []skip
	isShort bool // the command has -short, so its long tests are meant to be skipped
	progress
}

// record runs a command, prints its results, and appends its skips to the log. After each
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

	r := recorder{held: map[string][]event{}, isShort: slices.Contains(cmd.Args, "-short"), progress: progress{passed: map[string]int{}}}
	start, ticks, lines := time.Now(), time.Tick(interval), linesOf(pipe)
	for {
		select { // errors of out are ignored: the exit status tells the result too
		case <-ticks:
			_, _ = io.WriteString(out, r.report(time.Since(start)))
		case line, more := <-lines:
			if !more {
				return errors.Join(cmd.Wait(), appendLog(log, r.skipped))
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
		if m := pytestSkip.FindStringSubmatch(line); m != nil {
			r.skipped = append(r.skipped, skip{"python", m[1], m[2]})
		}
		return line
	}

	r.count(e)
	switch {
	case e.Action == "build-output":
		return e.Output
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
		r.held[e.Package] = append(r.held[e.Package], e)
	case e.Action == "fail" && e.Test == "": // what is left is of tests that failed or never ended
		return strings.Join(r.release(e.Package, func(event) bool { return true }), "")
	case e.Action == "pass" || e.Action == "skip":
		output := r.release(e.Package, func(held event) bool { return held.Test == e.Test })
		if e.Test == "" && e.Action == "pass" && len(output) > 0 {
			return output[len(output)-1]
		}
		if e.Test != "" && e.Action == "skip" && !r.expects(reason(output)) {
			r.skipped = append(r.skipped, skip{strings.TrimPrefix(e.Package, module), e.Test, reason(output)})
		}
	}
	return ""
}

// expects reports whether the command has asked for a skip with this reason.
func (r *recorder) expects(reason string) bool {
	return r.isShort && strings.HasPrefix(reason, short.Reason)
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

// reason finds why a test was skipped: in its last message, or in a script's last skip command.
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

func appendLog(path string, skipped []skip) error {
	var text []byte
	for _, s := range skipped {
		text = fmt.Appendf(text, "%s\t%s\t%s\n", s.pkg, s.test, s.reason)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	return errors.Join(err, file.Close())
}

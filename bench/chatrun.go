package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/bench/internal/delay"
)

// chatRun is one run of bench/chat on a new database. After its first failure, its methods do nothing.
type chatRun struct {
	program, events, schema string
	direct, distant         string // the database, and the same through proxy
	proxy                   *delay.Proxy
	replicas                []*chatReplica
	err                     error
}

type chatReplica struct {
	*exec.Cmd
	input  io.WriteCloser
	output *bufio.Scanner
}

func newChatRun(ctx context.Context, dir, server, program string) (*chatRun, error) {
	parsed, err := url.Parse(server)
	if err != nil {
		return nil, err
	}
	r := &chatRun{program: program, schema: fmt.Sprint("chat", time.Now().UnixMicro())}
	if r.proxy, err = delay.Start(ctx, filepath.Join(parsed.Query().Get("host"), ".s.PGSQL.5432"), 5*time.Millisecond); err != nil {
		return nil, err
	}
	r.events, r.direct = filepath.Join(dir, r.schema), server+"&schema="+r.schema
	r.distant = fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable&schema=%s", parsed.User, r.proxy.Addr(), r.schema)
	return r, nil
}

// start ends the replicas that run, and starts n new ones.
func (r *chatRun) start(ctx context.Context, n int, database, words string) {
	r.stop()
	for ; n > 0 && r.err == nil; n-- {
		cmd := exec.CommandContext(ctx, r.program, database, r.events, words)
		cmd.Stderr = os.Stderr
		input, inputErr := cmd.StdinPipe()
		output, outputErr := cmd.StdoutPipe()
		if r.err = errors.Join(inputErr, outputErr, cmd.Start()); r.err == nil {
			r.replicas = append(r.replicas, &chatReplica{cmd, input, bufio.NewScanner(output)})
		}
	}
	r.tell("list 1")
}

func (r *chatRun) stop() {
	for _, replica := range r.replicas {
		r.err = errors.Join(r.err, replica.input.Close(), replica.Wait())
	}
	r.replicas = nil
}

// tell gives all replicas a command, and waits for their answers.
func (r *chatRun) tell(format string, args ...any) {
	for _, replica := range r.replicas {
		if r.err == nil {
			_, r.err = fmt.Fprintf(replica.input, format+"\n", args...)
		}
	}
	for _, replica := range r.replicas {
		if r.err == nil && !replica.output.Scan() {
			r.err = errors.New("a replica has ended")
		}
	}
}

// traffic returns the requests and the kB of answers that pass the proxy during do.
func (r *chatRun) traffic(do func()) (requests, kB float64) {
	trips, bytes := r.proxy.Trips.Load(), r.proxy.Bytes.Load()
	do()
	return float64(r.proxy.Trips.Load() - trips), float64(r.proxy.Bytes.Load()-bytes) / 1000
}

// await waits until n prompts have had an event, and returns when each has, in milliseconds. It fails if one has had it twice.
func (r *chatRun) await(event string, n int) (times map[int]float64) {
	for end := time.Now().Add(fleetPatience); r.err == nil && len(times) < n; time.Sleep(100 * time.Millisecond) {
		var text []byte
		text, r.err = os.ReadFile(r.events)

		times = map[int]float64{}
		for line := range strings.Lines(string(text)) {
			var prompt, micros int
			rest, ok := strings.CutPrefix(line, event+" ")
			if !ok || !strings.HasSuffix(rest, "\n") {
				continue
			}
			if _, err := fmt.Sscan(rest, &prompt, &micros); err != nil || times[prompt] != 0 {
				r.err = fmt.Errorf("the event %q is unreadable or repeated", line)
			}
			times[prompt] = float64(micros) / 1000
		}

		if time.Now().After(end) {
			r.err = fmt.Errorf("only %d of %d prompts were %s", len(times), n, event)
		}
	}
	return times
}

// between returns the median milliseconds from one event of n prompts to another.
func (r *chatRun) between(from, to string, n int) float64 {
	var spans []float64
	begun := r.await(from, n)
	for prompt, ended := range r.await(to, n) {
		spans = append(spans, ended-begun[prompt])
	}
	if r.err != nil {
		return 0
	}
	return median(spans)
}

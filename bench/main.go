// Command bench measures both builds of tundish. It writes a table to standard output, and its
// progress to standard error. Run it in the root of the repository, on a quiet machine.
// README.md and docs/guides/performance.md have the commands and their results.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// options are the flags.
type options struct {
	runs       int
	only       string
	scale      string
	piles      string
	tasks      int
	work       int
	commits    int
	server     string
	load       bool
	fleet      int
	warmUp     time.Duration
	counted    time.Duration
	river      bool
	chat       bool
	beside     string
	soak       time.Duration
	web        string
	history    string
	hooks      string
	backlog    string
	idle       string
	prompts    string
	peer       string
	contention bool
	builds     bool
	dir        string
	bin        string
}

func main() {
	var o options
	flag.IntVar(&o.runs, "n", 100, "timed runs of each command")
	flag.StringVar(&o.only, "only", "", "measure the cases whose name holds this text")
	flag.StringVar(&o.scale, "scale", "", "compare databases of this many items, as in 1000,1000000")
	flag.StringVar(&o.piles, "piles", "", "compare queues with this many dead letters, postponed jobs or ended leases, as in 15000,150000; also with -server")
	flag.IntVar(&o.tasks, "tasks", 0, "run and then skip a checklist of this many tasks with tundish work --file, beside one of a tenth as many")
	flag.IntVar(&o.commits, "commits", 0, "count the calls of git and the processor time for a job of tundish work --commit, also in a repository of this many files")
	flag.IntVar(&o.work, "work", 0, "run this many jobs with tundish work, beside xargs, and measure its memory while a job prints a gigabyte")
	flag.StringVar(&o.prompts, "prompts", "", "time accepts, a burst, the wait for a send and idle ticks, beside the outbox of this commit")
	flag.StringVar(&o.server, "server", "", "compare this PostgreSQL server, its pgbouncer, a file and River; bench/server.sh gives it")
	flag.BoolVar(&o.load, "load", false, "with -server: many goroutines publish and consume, beside River")
	flag.IntVar(&o.fleet, "fleet", 0, "with -server: this many rounds of up to 16 replicas at a distance, beside River")
	flag.DurationVar(&o.warmUp, "warm-up", 0, "with -fleet: leave out this much of each round, and half as much for River, instead of a time that suits the row")
	flag.DurationVar(&o.counted, "counted", 0, "with -fleet: count for this long in each round, instead of a time that suits the row")
	flag.BoolVar(&o.river, "river", true, "with -fleet: also measure River")
	flag.BoolVar(&o.chat, "chat", false, "with -fleet: measure the replicas of a chat service, which share an outbox")
	flag.StringVar(&o.beside, "beside", "", "with -fleet: also measure the library of this commit")
	flag.DurationVar(&o.soak, "soak", 0, "with -load: publish for this long, without and then with workers, then let River do the same, and print the rate of each tenth")
	flag.StringVar(&o.web, "web", "", "time the pages of tundish web on this large database, which is made if it is not there; with -server, on this schema")
	flag.StringVar(&o.history, "history", "", "time tundish log and the first page with this many events, as in 1000,100000")
	flag.StringVar(&o.hooks, "hooks", "", "time an idle hook and a publish beside the builds of an earlier release in this folder; also with -server")
	flag.StringVar(&o.backlog, "backlog", "", "scan 10,000 webhooks with a recipe, beside the builds of an earlier release in this folder")
	flag.StringVar(&o.idle, "idle", "", "measure 1, 10 and 50 idle sessions beside the builds of an earlier release in this folder; also with -server")
	flag.BoolVar(&o.builds, "builds", false, "compare both builds at publishes, bulk inserts, backups and jobs")
	flag.BoolVar(&o.contention, "contention", false, "time publishes among 24 busy processes, also without the queue for the lock")
	flag.StringVar(&o.peer, "peer", "", "also time this program of tundish 0.1.2, for single commands and -contention")
	flag.StringVar(&o.dir, "dir", "", "where the temporary folder is made")
	flag.StringVar(&o.bin, "bin", "", "measure tundish-cgo and tundish-wasm of this folder instead of building them; -builds, -load, -piles and -fleet also take embedded-cgo, embedded-wasm, replica and river from it")
	flag.Parse()

	// The folder of the databases may be large, and in memory: it must go.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := bench(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// bench builds the programs in a temporary folder and makes the table that was
// asked for.
func bench(ctx context.Context, o options) (err error) {
	dir, err := os.MkdirTemp(o.dir, "tundish-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	if o.load {
		return underLoad(ctx, dir, o)
	}
	if o.fleet > 0 && o.chat {
		return chatFleet(ctx, dir, o)
	}
	if o.fleet > 0 {
		return fleet(ctx, dir, o)
	}
	if o.prompts != "" {
		return prompts(ctx, dir, o.prompts, o.only)
	}

	programs := built(o.bin)
	if o.bin == "" {
		if programs, err = build(ctx, dir); err != nil {
			return err
		}
	}
	return measurePrograms(ctx, dir, programs, o)
}

// measurePrograms makes a table that needs the builds of the command.
func measurePrograms(ctx context.Context, dir string, programs []program, o options) error {
	switch {
	case o.hooks != "":
		return hooks(ctx, dir, programs, o)
	case o.backlog != "":
		return backlog(ctx, dir, programs, o.backlog)
	case o.builds:
		return compareBuilds(ctx, dir, programs, o)
	case o.idle != "":
		return idle(ctx, dir, programs, o)
	case o.history != "":
		return compareHistories(ctx, dir, programs, o)
	case o.web != "":
		return web(ctx, dir, programs, o)
	case o.piles != "":
		return piles(ctx, dir, programs, o)
	case o.scale != "":
		small, large, err := sizes(o.scale)
		if err != nil {
			return err
		}
		return scale(ctx, &yard{dir: dir, programs: programs, runs: o.runs, only: o.only}, small, large)
	case o.tasks > 0:
		return taskFiles(dir, programs, o.tasks)
	case o.commits > 0:
		return commitJobs(ctx, dir, programs, o.commits)
	case o.work > 0:
		return work(dir, programs, o.work)
	case o.server != "":
		return server(ctx, dir, programs[0], o)
	}

	if o.peer != "" {
		programs = append(programs, program{peerName, o.peer})
	}
	if o.contention {
		return contention(ctx, dir, programs)
	}
	return times(ctx, dir, programs, o.runs, o.only)
}

func sizes(text string) (small, large int, err error) {
	first, second, _ := strings.Cut(text, ",")
	small, err = strconv.Atoi(first)
	if err == nil {
		large, err = strconv.Atoi(second)
	}
	if err != nil || small < 1000 || large < small {
		return 0, 0, fmt.Errorf("%q is not two sizes from 1000 on, the smaller one first", text)
	}
	return small, large, nil
}

// peerName is the version that tundish replaces. It has no outbox.
const peerName = "0.1.2"

// program is one build of tundish.
type program struct{ name, path string }

func built(dir string) []program {
	return []program{{"cgo", filepath.Join(dir, "tundish-cgo")}, {"wasm", filepath.Join(dir, "tundish-wasm")}}
}

// build makes both builds, in dir because others may be building too. Without a C
// compiler the cgo build is left out.
func build(ctx context.Context, dir string) ([]program, error) {
	var programs []program
	for _, name := range []string{"cgo", "wasm"} {
		if out, err := exec.CommandContext(ctx, "make", "build-"+name, "BIN="+dir).CombinedOutput(); err != nil {
			if name == "cgo" {
				fmt.Fprintln(os.Stderr, "bench: the cgo build is left out: make build-cgo:", err)
				continue
			}
			return nil, fmt.Errorf("make build-%s: %w\n%s", name, err, out)
		}
		programs = append(programs, program{name, filepath.Join(dir, "tundish-"+name)})
	}
	return programs, nil
}

// embeddedProgram returns the path of bench/embedded in a build. It builds it unless -bin has it.
func embeddedProgram(ctx context.Context, dir, build string, o options) (string, error) {
	if path, found := o.prebuilt("embedded-" + build); found {
		return path, nil
	}
	path := filepath.Join(dir, "embedded-"+build)
	return path, buildGo(ctx, build == "cgo", path, "./bench/embedded")
}

// riverProgram is embeddedProgram for bench/river.
func riverProgram(ctx context.Context, dir string, o options) (string, error) {
	if path, found := o.prebuilt("river"); found {
		return path, nil
	}
	path := filepath.Join(dir, "river")
	if out, err := exec.CommandContext(ctx, "go", "build", "-C", "bench/river", "-o", path).CombinedOutput(); err != nil {
		return "", fmt.Errorf("building River: %w\n%s", err, out)
	}
	return path, nil
}

func (o options) prebuilt(name string) (path string, found bool) {
	path = filepath.Join(o.bin, name)
	_, err := os.Stat(path)
	return path, o.bin != "" && err == nil
}

// buildGo builds one of our own programs without cgo, or with it.
func buildGo(ctx context.Context, cgo bool, out, pkg string) error {
	return buildGoIn(ctx, ".", cgo, out, pkg)
}

// buildGoIn is buildGo for the module in the folder source.
func buildGoIn(ctx context.Context, source string, cgo bool, out, pkg string) error {
	args := []string{"build", "-trimpath", "-ldflags", "-s -w", "-o", out}
	enabled := "CGO_ENABLED=0"
	if cgo {
		enabled = "CGO_ENABLED=1"
		args = append(args, "-tags", "netgo,osusergo,sqlite_omit_load_extension")
	}
	cmd := exec.CommandContext(ctx, "go", append(args, pkg)...)
	cmd.Dir, cmd.Env = source, append(os.Environ(), enabled)
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go build %s: %w\n%s", pkg, err, text)
	}
	return nil
}

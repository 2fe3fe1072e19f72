//go:build linux && (amd64 || arm64)

package interop_test

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// round is some seconds in the life of a database. One goroutine does the steps.
type round struct {
	*post
	*promises
	b       binary
	figures *figures
	seed    uint64
	rand    *rand.Rand   // of the steps
	disk    *smallDisk   // nil where none can be mounted
	owner   uint32       // the user of the database; 0: whoever runs the test
	kept    string       // a folder for what a step takes out of the database's place
	ahead   atomic.Int64 // how many seconds the round's clock is ahead
	crew    crew
	trouble trouble
	copies  []saved
	names   []string // of the steps
	ends    []func() // of what a step has begun, such as a full disk

	mu    sync.Mutex
	alive map[*process]bool
}

func newRound(t *testing.T, b binary, seed uint64, f *figures) *round {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	r := &round{
		post: newPost(t), promises: newPromises(), b: b, figures: f, seed: seed, rand: random, alive: map[*process]bool{},
	}
	r.kept = filepath.Join(r.dir, "kept")
	if err := os.Mkdir(r.kept, 0o700); err != nil {
		t.Fatal(err)
	}
	r.plan(receiverPlan(random)...)
	config, err := os.ReadFile(r.config)
	if err != nil {
		t.Fatal(err)
	}
	r.configure(string(config) + "queues: {q: {max_age: 1d}}\n")
	if random.IntN(3) == 0 {
		t.Log("the database is on the machine's disk, which is not filled")
	} else if disk, err := mountDisk(t, "128m"); err != nil {
		t.Logf("no disk can be mounted, so that none is filled: %v", err)
	} else {
		r.disk, r.db = disk, filepath.Join(disk.dir, "state", "t.db")
	}
	if os.Getuid() == 0 {
		r.own(4711)
	}
	r.subscribe()
	return r
}

// own gives everything to a user, as whom the processes run from then on.
func (r *round) own(user uint32) {
	r.t.Helper()
	r.owner = user
	dirs := []string{r.dir}
	if r.disk != nil {
		dirs = append(dirs, r.disk.dir)
	}
	for _, dir := range dirs {
		err := filepath.Walk(dir, func(path string, _ os.FileInfo, err error) error {
			return errors.Join(err, os.Chown(path, int(user), int(user)))
		})
		if err := errors.Join(err, os.Chmod(filepath.Dir(dir), 0o755)); err != nil {
			r.t.Fatal(err)
		}
	}
}

// now is the round's clock.
func (r *round) now() int64 { return time.Now().Unix() + r.ahead.Load() }

// play does some steps, brings everything to rest, and returns the broken promises.
func (r *round) play(todo []step) []string {
	r.begin()
	defer r.goHome() // also after a fatal error
	begun := time.Now()
	for _, s := range todo {
		pause(r.t, time.Duration(r.rand.IntN(300))*time.Millisecond)
		r.t.Logf("%.3fs %s", time.Since(begun).Seconds(), s.name)
		r.figures.add("step "+s.name, 1)
		before := len(r.ends)
		s.do(r)
		r.relieve(min(before, len(r.ends))) // a full disk and its like last for one more step
	}
	r.t.Logf("%.3fs rest", time.Since(begun).Seconds())
	r.rest()
	return r.broken()
}

// relieve ends the first n things that steps have begun.
func (r *round) relieve(n int) {
	for _, end := range r.ends[:n] {
		end()
	}
	r.ends = r.ends[n:]
}

// rest sends the crew home, wants that each hook delivers again, and then delivers
// all that is left.
func (r *round) rest() {
	r.t.Helper()
	r.goHome()
	r.revive("ann", "all")
	r.revive("bob", "shared")
	r.revive("cid", "shared")
	// Leases run out meanwhile, and so does the hour that an entry of the outbox may have
	// to wait after the clock was set back.
	for range 3 {
		for subscription, who := range map[string]string{"all": "ann", "shared": "bob", "followed": "fay"} {
			for out := "-"; out != ""; {
				out = r.must("pull", subscription, "--as", who, "--max-bytes", "100000").stdout.String()
				r.receive(subscription, out)
			}
		}
		r.ahead.Add(25 * 60)
	}
	r.must("outbox", "unpark", "w0")
	r.must("outbox", "unpark", "w1")
	r.until("an outbox that is empty or shows errors", func() bool {
		r.run("outbox", "run", "--once", "--log-level", "error") // the receiver kills it now and then
		left := r.must("outbox", "list").stdout.String()
		return strings.Count(left, "\n") == strings.Count(left, "\terror\t")
	})
}

// revive wants that a hook delivers within three calls. Calls on a machine that has no
// time for them are not counted.
func (r *round) revive(who, subscription string) {
	r.t.Helper()
	for all, calls := 0, 0; calls < 3 && all < 100; all++ {
		text, inTime := r.hook(who)
		r.receive(subscription, text)
		if text != "" {
			return
		}
		if inTime { // there was nothing to deliver
			r.publish()
		}
		begun := time.Now()
		r.must("prime") // which opens no file
		if time.Since(begun) < hookTime/8 {
			calls++
		}
	}
	r.t.Errorf("%s: three hooks in a row delivered nothing", who)
}

// keepFiles says how to repeat a round that has failed, and keeps its files.
func (r *round) keepFiles() {
	if !r.t.Failed() {
		return
	}
	dir, err := os.MkdirTemp("", "tundish-monkey-")
	if err == nil {
		err = os.CopyFS(dir, os.DirFS(r.dir))
	}
	if err == nil && r.disk != nil {
		err = os.CopyFS(filepath.Join(dir, "disk"), os.DirFS(r.disk.dir))
	}
	r.t.Logf("the files are in %s (%v); to repeat it: make monkey ONLY=%s SEED=%d STEPS=%q", dir, err, r.b.name, r.seed, strings.Join(r.names, " "))
}

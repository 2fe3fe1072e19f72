//go:build linux && (amd64 || arm64)

package interop_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// TestMonkey runs hooks, publishers, a follower and an outbox worker on one database.
// Meanwhile random steps restore backups, kill processes, fill the disk and more: see
// monkeySteps. After each round every promise must hold: see broken.
//
// "make monkey" runs it for a long time. TUNDISH_MONKEY sets the time, such as 20m.
// TUNDISH_MONKEY_SEED repeats one round. TUNDISH_MONKEY_STEPS replaces its steps, such
// as "backup kill restore".
func TestMonkey(t *testing.T) {
	short.Skip(t)
	length := scale(3*time.Second, time.Minute)
	if text := os.Getenv("TUNDISH_MONKEY"); text != "" {
		var err error
		if length, err = time.ParseDuration(text); err != nil {
			t.Fatal(err)
		}
	}
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		f := &figures{of: map[string]int{}}
		for end := time.Now().Add(length); time.Now().Before(end) && f.of["failed rounds"] < 20; f.add("rounds", 1) {
			seed := rand.Uint64() >> 32
			if text := os.Getenv("TUNDISH_MONKEY_SEED"); text != "" {
				seed, _ = strconv.ParseUint(text, 10, 64) // a wrong one is the seed 0
			}
			if !t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
				r := newRound(t, b, seed, f)
				defer r.keepFiles()
				for _, broken := range r.play(r.choose(os.Getenv("TUNDISH_MONKEY_STEPS"))) {
					t.Error(broken)
				}
			}) {
				f.add("failed rounds", 1)
			}
		}
		t.Log(f)
	})
}

// The test breaks promises on purpose.
func TestMonkeySeesBrokenPromises(t *testing.T) {
	short.Skip(t)
	for _, c := range []struct {
		want string
		do   func(*round)
	}{
		{"items never came", func(r *round) {
			r.publish()
			r.must("seek", "all", "--as", "ann", "--to", "new")
		}},
		{"neither delivered nor shown", func(r *round) {
			r.accept()
			r.must("outbox", "cleanup", "w0")
			r.must("outbox", "cleanup", "w1")
		}},
		{"sent again", func(r *round) {
			log, err := os.OpenFile(filepath.Join(r.mail, "log"), os.O_APPEND|os.O_WRONLY, 0)
			if err == nil {
				_, err = fmt.Fprintln(log, "id", r.stored()[0])
			}
			if err != nil {
				t.Fatal(err)
			}
			log.Close()
		}},
	} {
		t.Run(c.want, func(t *testing.T) {
			t.Parallel()
			r := newRound(t, mixed(0), 1, &figures{of: map[string]int{}})
			broken := r.play([]step{{"break", 0, func(r *round) {
				r.until("a prompt that arrives", func() bool { return len(r.stored()) > 0 })
				r.quietly(func() { c.do(r) })
			}}})
			if len(broken) != 1 || !strings.Contains(broken[0], c.want) {
				t.Errorf("it reports %q", broken)
			}
		})
	}
}

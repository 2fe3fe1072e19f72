package main_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: TASK-3.2, TASK-3.3
func TestEditedFileIsWorkedThroughDespiteKillsAndConcurrentStarts(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	for seed, store := range []string{"sqlite", "postgres"} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			n := nights{
				jobQueue: jobQueue{front{T: t, b: builds[0], dir: t.TempDir()}}, random: rand.New(rand.NewPCG(uint64(seed), 0)), jobOfDone: map[string]string{},
			}
			if store == "postgres" {
				n.flags, n.b.env = []string{"--db=postgres:///?schema=night"}, clientEnv(t, pgtest.Start(t, pgtest.Settings{}).Address(""))
			}
			n.save()
			n.wantExit(n.startRunner(), 0)
			n.run(strings.Fields("subscribe night --as worker --queue night --share one --consume on-ack --lease 3s --max-attempts 100")...)
			for night := range 9 {
				n.edit()
				n.work(night%3 == 2)
			}
			if len(n.jobOfDone) < 10 {
				t.Errorf("only these tasks were done: %v", n.jobOfDone)
			}
		})
	}
}

// nights is a checklist that changes between runs.
type nights struct {
	jobQueue
	random    *rand.Rand
	boxes     []string          // each with its lines
	jobOfDone map[string]string // by title
}

func (n *nights) save() {
	if err := os.WriteFile(filepath.Join(n.dir, "TODO.md"), []byte("- [x] begin\n"+strings.Join(n.boxes, "")), 0o600); err != nil {
		n.Fatal(err)
	}
}

// edit adds, annotates, ticks, reopens and removes tasks. A removed one may return.
func (n *nights) edit() {
	for range 16 {
		title := fmt.Sprintf("task-%d\n", n.random.IntN(40))
		switch i, change := slices.IndexFunc(n.boxes, func(box string) bool { return strings.Contains(box, title) }), n.random.IntN(3); {
		case i < 0:
			n.boxes = slices.Insert(n.boxes, n.random.IntN(len(n.boxes)+1), "- [ ] "+title)
		case change == 0:
			n.boxes[i] += "  a note\n"
		case change == 1:
			n.boxes[i] = strings.NewReplacer("[ ]", "[x]", "[x]", "[ ]").Replace(n.boxes[i])
		default:
			n.boxes = slices.Delete(n.boxes, i, i+1)
		}
	}
	n.save()
}

func (n *nights) startRunner() *exec.Cmd {
	return n.launch(n.runner(`read title; echo "$title" >>runs; sleep 0.05`, append([]string{"--file", "TODO.md"}, n.flags...)...))
}

// work starts three runners together, and kills all of them, or only one if the night is to be complete.
func (n *nights) work(isComplete bool) {
	os.Remove(filepath.Join(n.dir, "runs"))
	for i, runner := range []*exec.Cmd{n.startRunner(), n.startRunner(), n.startRunner()} {
		if isComplete && i > 0 {
			n.wantExit(runner, 0)
			continue
		}
		time.Sleep(time.Duration(n.random.IntN(120)) * time.Millisecond) // the kill comes at a random moment
		runner.Process.Kill()
		runner.Wait()
	}

	for title := range strings.FieldsSeq(n.read("runs")) {
		if n.jobOfDone[title] != "" {
			n.Errorf("%s was done, and has run again", title)
		}
	}
	hasJob := map[string]bool{}
	for line := range strings.Lines(n.run("list", "night", "--limit", "-1", "--jq", `"\(.payload | split("\n")[0]) \(.id) \(.deliveries[0].state)"`)) {
		var title, job, state string
		fmt.Sscan(line, &title, &job, &state)
		if earlier := n.jobOfDone[title]; hasJob[title] || earlier != "" && earlier != job {
			n.Errorf("%s has the second job %s", title, job)
		}
		if hasJob[title] = true; state == "done" {
			n.jobOfDone[title] = job
		}
	}
	for _, box := range n.boxes {
		if text, isOpen := strings.CutPrefix(box, "- [ ] "); isComplete && isOpen && n.jobOfDone[strings.Fields(text)[0]] == "" {
			n.Errorf("%q was left out:\n%s", box, n.read("log"))
		}
	}
}

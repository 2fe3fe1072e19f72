//go:build unix

package interop_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// Commands of both builds wait for answers, and half of them are killed around the moment
// at which the answer comes. No answer is lost, no pull takes one that a live command
// waits for, and a command that ends by itself has its answer alone.
// Rules: MSG-5.2, MSG-5.3
func TestKilledAskerLosesNoAnswer(t *testing.T) {
	short.Skip(t)
	questions := scale(24, 1000)
	s := newSite(t)
	early := func(args ...string) []string { return append([]string{"--now", "1000"}, args...) }
	printed := make([]string, questions)
	pulled := make([]string, questions)
	killed := make([]bool, questions)
	next := make(chan int)
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			for i := range next {
				who, b := fmt.Sprint("r", i), mixed(i+1)
				s.ok(b, early("subscribe", who, "--as", who, "--queue", "q")...)
				var out bytes.Buffer
				waits := s.command(mixed(i), early("send", who, "--as", "planner", "--wait", "50s", "?")...)
				waits.Stdout = &out
				must(t, waits.Start())
				s.ok(b, early("wait", "--due", "--as", who)...)
				id := strings.TrimSpace(s.ok(b, early("list", "mail:"+who, "--jq", ".id")...))
				axe := time.AfterFunc(time.Hour, func() { _ = waits.Process.Kill() })
				if i%2 == 0 {
					axe.Reset(rand.N(100 * time.Millisecond))
				}
				s.ok(b, early("reply", id, fmt.Sprint("answer ", i))...)
				pulled[i] = s.run(b, early("pull", "--due", "--as", "planner")...).stdout // answers to commands that were killed
				err := waits.Wait()
				axe.Stop()
				printed[i], killed[i] = out.String(), waits.ProcessState.ExitCode() == -1
				if !killed[i] && err != nil {
					t.Errorf("question %d: %v", i, err)
				}
			}
		})
	}
	for i := range questions {
		next <- i
	}
	close(next)
	group.Wait()

	mail := strings.Join(pulled, "")
	for out := "-"; out != ""; mail += out {
		out = s.ok(mixed(0), "--now", "1030", "pull", "--due", "--as", "planner", "--max-bytes", "100000")
	}
	lost := 0
	for i, text := range printed {
		answer := fmt.Sprintf("answer %d\n", i)
		mailed := strings.Count(mail, "\n"+answer)
		if !killed[i] && (text != answer || mailed > 0) {
			t.Errorf("question %d: the command printed %q, and %d answers came as mail", i, text, mailed)
		}
		if text != answer && mailed != 1 || mailed > 1 {
			t.Errorf("question %d: the killed command printed %q, and %d answers came as mail", i, text, mailed)
		}
		if killed[i] && text == "" {
			lost++
		}
	}
	if lost == 0 {
		t.Error("no command was killed before it had its answer")
	}
}

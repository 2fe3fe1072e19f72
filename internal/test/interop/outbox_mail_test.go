//go:build unix

package interop_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: OUT-21.4
func TestEachPromptIsInTheMailboxOnceAfterAHundredKills(t *testing.T) {
	short.Skip(t)
	const kills, promptsPerKill, agents = 100, 4, 2
	p := newPost(t)
	const route = "  routes:\n    - deliver: 'mail:'\n"
	p.configure("format: 1\noutbox:" + quick + route)
	for i := range agents {
		p.ok(mixed(i), "subscribe", "news", "--queue", "news", "--as", fmt.Sprint("agent", i))
	}

	var want []string
	interrupted := map[string]bool{} // the prompts whose worker was killed during their send
	for kill := range kills {
		for i := range promptsPerKill { // a workspace of its own, so that no dead worker's lease holds it up
			text := fmt.Sprintf("prompt-%d-%d", kill, i)
			p.ok(mixed(i), "outbox", "accept", fmt.Sprint("w", kill), fmt.Sprint("agent", i%agents), text)
			want = append(want, text)
		}
		w := p.work(mixed(kill))
		// The first delivery shows that the other sends are under way, however busy the machine is.
		for end := time.Now().Add(patience); !strings.Contains(w.stderr.String(), "msg=delivered") && time.Now().Before(end); {
			pause(t, 200*time.Microsecond) // a send takes about a millisecond
		}
		pause(t, rand.N(2*time.Millisecond))
		_ = w.cmd.Process.Kill()
		w.died()
		for id := range strings.FieldsSeq(p.ok(mixed(kill), "outbox", "status", "--jq", ".leases[]?.entryID")) {
			interrupted[id] = true
		}
	}
	p.configure("format: 1\noutbox:\n" + route) // the default times, because one worker now takes over a hundred lanes at once
	last := p.work(mixed(0))
	p.empty(binaries[0])
	last.stop()

	var got []string
	for i := range agents {
		got = append(got, strings.Fields(p.ok(mixed(i), "list", fmt.Sprint("mail:agent", i), "--limit", "-1", "--jq", ".payload.text"))...)
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the mailboxes have %d messages for %d prompts", len(got), len(want))
	}
	if len(interrupted) == 0 {
		t.Error("no kill has interrupted a send")
	}
	t.Logf("%d kills interrupted the sends of %d of %d prompts", kills, len(interrupted), len(want))
}

//go:build linux

package hosttest_test

import (
	"fmt"
	"strings"
	"testing"
)

// mailAtEachAnswer lets a message arrive for an agent whenever its model answers, up to a count. After the fifth,
// the model calls a tool. It returns the texts.
func (m *model) mailAtEachAnswer(r *run, h agent, name string, count int) (texts []string) {
	var steps []step
	for i := range count {
		if i == 5 {
			steps = append(steps, step{calls: []call{h.shell("tundish agents")}})
		}
		texts = append(texts, fmt.Sprintf("MAIL-%03d", i+1))
		steps = append(steps, step{arrive: texts[i]})
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.steps, m.letters = steps, count
	m.deliver = func(text string) {
		if _, err := r.try(r.env, "tundish", "send", name, text); err != nil {
			r.t.Error(err)
		}
	}
	return texts
}

// executeAtLength is execute for a run of many requests, each of which gets the whole patience.
func (r *run) executeAtLength(p process) {
	r.t.Helper()
	client := r.start(p.argv, p.env, "output.txt")
	defer client.kill()
	hasEnded := func() bool { return len(client.ended) > 0 }
	for !hasEnded() {
		requests := r.model.last().Agent
		r.until("the host asks again or ends", func() bool { return hasEnded() || r.model.last().Agent > requests })
	}
	if err := <-client.ended; err != nil {
		r.t.Errorf("the host ended with %v", err)
	}
}

// TestHooksStopPullingAtTheHostsLimit has runs with one prompt, which nothing wakes. The model gets as much mail
// as its host allows, and the next message stays unread.
// Rules: HOOK-5.3
func TestHooksStopPullingAtTheHostsLimit(t *testing.T) {
	installed(t)
	t.Parallel()
	const sent = 110
	for name, c := range map[string]struct {
		host agent
		env  []string
		want int
	}{
		"claude-code":     {claude{}, nil, 5 + 8},
		"claude-code-set": {claude{}, []string{"CLAUDE_CODE_STOP_HOOK_BLOCK_CAP=6"}, 5 + 6},
		"codex":           {codex{}, nil, sent},
		"copilot":         {copilot{}, nil, 8},
		"gemini":          {gemini{}, nil, 5 + 99},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRun(t, c.host)
			r.permit = []string{"--allow-tool", "shell(tundish:*)"}
			r.tundish("init", c.host.name(), "--as", who, "--allow", "--yes")
			texts := r.model.mailAtEachAnswer(r, c.host, who, sent)
			p := c.host.command(r, event{})
			p.env = append(p.env, c.env...)

			r.executeAtLength(p)

			read := r.model.last().text()
			r.contains(read, texts[:c.want]...)
			if c.want == sent {
				return
			}
			if next := texts[c.want]; strings.Contains(read, next) {
				t.Fatalf("the model has read %s, so the host's limit has risen", next)
			}
			r.contains(r.tundish("pull", "--due", "--as", who), texts[c.want])
		})
	}
}

// TestAWakeUpBringsTheMailBeyondTheHostsLimit sends enough mail to reach the limit twice.
// Rules: HOOK-5.3
func TestAWakeUpBringsTheMailBeyondTheHostsLimit(t *testing.T) {
	t.Parallel()
	each(t, []agent{claude{}, copilot{}}, func(t *testing.T, h agent) {
		r := newRun(t, h)
		r.permit = []string{"--allow-tool", "shell(tundish:*)"}
		r.tundish("init", h.name(), "--as", who, "--allow", "--wake", "--yes")
		s := r.open(h, "app", who)
		r.waits(1)
		rest()
		texts := s.mailAtEachAnswer(r, h, who, 25)

		s.prompt("Read your mail.")

		s.reads(texts[len(texts)-1])
		r.contains(s.last().text(), texts...)
	})
}

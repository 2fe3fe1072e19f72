//go:build linux

package hosttest_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// example copies a program of docs/examples into the run's folder.
func (r *run) example(name string) {
	r.write(filepath.Join(r.work, name), r.read(filepath.Join("../../../../docs/examples", name)))
}

// thinksAboutNextPrompt holds the model's next answer back until finish is called. await returns once it was asked.
func (r *run) thinksAboutNextPrompt() (await, finish func()) {
	reached, after := make(chan struct{}), make(chan struct{})
	asked := r.model.last().Agent
	r.model.expect(step{reached: reached, after: after})
	await = func() { r.until("the model is asked", func() bool { return r.model.last().Agent > asked }) }
	return await, func() { close(after) }
}

// killAlone kills a process, but not its children, as the kernel does when memory runs out.
func (c child) killAlone() {
	_ = c.cmd.Process.Kill()
	<-c.ended
}

// hadTurns checks that the model was asked once for each prompt, and that its last request has each once, in order.
func (r *run) hadTurns(prompts ...string) {
	r.t.Helper()
	last := r.model.last()
	got := regexp.MustCompile(`PROMPT-\w+`).FindAllString(last.text(), -1)
	if last.Agent != len(prompts) || strings.Join(got, " ") != strings.Join(prompts, " ") {
		r.t.Errorf("the model was asked %d times, and last about %q; want %q", last.Agent, got, prompts)
	}
}

// TestClaudeChatExampleSendsEachPromptOnce kills the worker during a turn, which the SDK's Claude Code then finishes.
func TestClaudeChatExampleSendsEachPromptOnce(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{})
	r.example("claude_chat.py")
	program := []string{"python3", "claude_chat.py"}
	env := append(claude{}.env(r), "PYTHONDONTWRITEBYTECODE=1", "TUNDISH_PROGRAM="+filepath.Join(r.bin, "tundish"),
		"PYTHONPATH="+absolute(t, "../../../../python")+":"+need(t, "claude-sdk-python"))
	submit := func(id, text string) { r.command(append(env, r.env...), append(program, "chat-1", id, text)...) }
	answers := func() string { return r.tundish("list", "answers", "--jq", `.payload | "\(.id) \(.ok) \(.text)"`) }

	submit("a", "PROMPT-first")
	submit("a", "PROMPT-first")
	worker := r.start(program, env, "worker.txt")
	r.until("the first prompt is answered", func() bool { return answers() != "" })

	await, finish := r.thinksAboutNextPrompt()
	submit("b", "PROMPT-cut")
	submit("c", "PROMPT-last")
	await()
	worker.killAlone()
	finish()

	defer r.start(program, env, "worker-2.txt").kill()
	r.until("the last prompt is answered", func() bool { return strings.Contains(answers(), "\nc ") })
	if got, want := answers(), "a true "+reply+"\nb false The turn was interrupted.\nc true "+reply; got != want {
		t.Errorf("the answers are\n%s\nand not\n%s", got, want)
	}
	r.hadTurns("PROMPT-first", "PROMPT-cut", "PROMPT-last")
}

// TestCodexOutboxExampleSendsEachPromptOnce kills the worker during a turn. The verifier then finds that prompt.
func TestCodexOutboxExampleSendsEachPromptOnce(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{})
	r.example("codex_outbox.py")
	r.write(filepath.Join(r.home, ".config", "tundish", "config.yml"), `format: 1
outbox:
  lease_ttl: 3s
  routes: [{deliver: exec:python3 codex_outbox.py send, verify: exec:python3 codex_outbox.py verify, order: strict}]
`)
	env := []string{"STUB_KEY=invented-for-the-model"}
	started := r.command(append(env, r.env...), "codex", "exec", "--json", "PROMPT-first")
	thread := regexp.MustCompile(`[0-9a-f-]{36}`).FindString(started)

	await, finish := r.thinksAboutNextPrompt()
	defer finish()
	r.tundish("outbox", "accept", "web", thread, "PROMPT-cut")
	last := r.tundish("outbox", "accept", "web", thread, "PROMPT-last")
	worker := r.start([]string{"tundish", "outbox", "run"}, env, "worker.txt")
	await()
	worker.killAlone()

	verify := "tundish outbox show " + last + " --json | python3 codex_outbox.py verify"
	if verdict := r.command(append(env, r.env...), "sh", "-c", verify); verdict != "absent" {
		t.Errorf("the prompt that was never sent is %q", verdict)
	}

	defer r.start([]string{"tundish", "outbox", "run"}, env, "worker-2.txt").kill()
	r.until("the outbox is empty", func() bool { return r.tundish("outbox", "list") == "" })
	if log := r.read(filepath.Join(r.root, "worker-2.txt")); strings.Count(log, "verified=true") != 1 {
		t.Errorf("want one prompt that was verified, but the log is:\n%s", log)
	}
	r.hadTurns("PROMPT-first", "PROMPT-cut", "PROMPT-last")
}

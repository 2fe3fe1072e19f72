//go:build linux

package hosttest_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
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

// claudeChat installs the example for Claude, and returns functions that start its worker and use one chat.
func (r *run) claudeChat() (start func(log string) child, submit func(id, text string), answers func() string) {
	r.example("claude_chat.py")
	program := []string{"python3", "claude_chat.py"}
	env := append(claude{}.env(r), "PYTHONDONTWRITEBYTECODE=1", "TUNDISH_PROGRAM="+filepath.Join(r.bin, "tundish"),
		"PYTHONPATH="+absolute(r.t, "../../../../python")+":"+need(r.t, "claude-sdk-python"))

	start = func(log string) child { return r.start(program, env, log) }
	submit = func(id, text string) { r.command(append(env, r.env...), append(program, "chat-1", id, text)...) }
	answers = func() string { return r.tundish("list", "answers", "--jq", `.payload | "\(.id) \(.ok) \(.text)"`) }
	return start, submit, answers
}

// TestClaudeChatExampleSendsEachPromptOnce kills the worker during a turn, which the SDK's Claude Code then finishes.
func TestClaudeChatExampleSendsEachPromptOnce(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{})
	start, submit, answers := r.claudeChat()

	submit("a", "PROMPT-first")
	submit("a", "PROMPT-first")
	worker := start("worker.txt")
	r.until("the first prompt is answered", func() bool { return answers() != "" })

	await, finish := r.thinksAboutNextPrompt()
	submit("b", "PROMPT-cut")
	submit("c", "PROMPT-last")
	await()
	worker.killAlone()
	finish()

	defer start("worker-2.txt").kill()
	r.until("the last prompt is answered", func() bool { return strings.Contains(answers(), "\nc ") })
	if got, want := answers(), "a true "+reply+"\nb false The turn was interrupted.\nc true "+reply; got != want {
		t.Errorf("the answers are\n%s\nand not\n%s", got, want)
	}
	r.hadTurns("PROMPT-first", "PROMPT-cut", "PROMPT-last")
}

// A subagent in the background would let the model answer before it has heard from it.
func TestClaudeChatExampleAnswersAfterItsSubagent(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{})
	start, submit, answers := r.claudeChat()

	r.model.expect(step{calls: []call{claude{}.errand()}})
	submit("a", "PROMPT-first")
	defer start("worker.txt").kill()
	r.until("the prompt is done", func() bool { return r.tundish("list", "prompts", "--unacked") == "" })

	const delegationID = "call_1"
	if heard := r.model.last().result(delegationID); !strings.Contains(heard, reply) {
		t.Errorf("the model has answered without the subagent's findings, after: %s", heard)
	}
	if got, want := answers(), "a true "+reply; got != want {
		t.Errorf("the answers are %q, want %q", got, want)
	}
}

// codexChat installs the example for Codex. It returns its worker's variables, and a thread that has had PROMPT-first.
func (r *run) codexChat() (env []string, thread string) {
	r.example("codex_outbox.py")
	r.write(filepath.Join(r.home, ".config", "tundish", "config.yml"), `format: 1
outbox:
  lease_ttl: 3s
  routes: [{deliver: exec:python3 codex_outbox.py send, verify: exec:python3 codex_outbox.py verify, order: strict}]
`)
	env = []string{"STUB_KEY=invented-for-the-model"}
	started := r.command(append(env, r.env...), "codex", "exec", "--json", "PROMPT-first")
	return env, regexp.MustCompile(`[0-9a-f-]{36}`).FindString(started)
}

// TestCodexOutboxExampleSendsEachPromptOnce kills the worker during a turn. The verifier then finds that prompt.
func TestCodexOutboxExampleSendsEachPromptOnce(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{})
	env, thread := r.codexChat()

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

const privateText = "the content of a private file"

// promptsLikeCommands returns prompts that a host's own terminal would run, or would replace with a file.
func (r *run) promptsLikeCommands() []string {
	file := filepath.Join(r.home, "private.txt")
	r.write(file, privateText)
	return []string{"/help PROMPT-slash", "!cat " + file + " # PROMPT-shell", "PROMPT-file @" + file + " [$private](" + file + ")"}
}

// attachedNoFile checks that the model has not seen the file that promptsLikeCommands names.
func (r *run) attachedNoFile() {
	r.t.Helper()
	if last := r.model.last(); strings.Contains(last.text(), privateText) {
		r.t.Error("the model got a file that a prompt has named")
	}
}

// terminateDuringTurn calls submit, sends the worker SIGTERM while the model thinks, and demands a clean exit.
func (r *run) terminateDuringTurn(worker child, submit func()) {
	r.t.Helper()
	await, finish := r.thinksAboutNextPrompt()
	submit()
	await()
	if err := worker.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		r.t.Error(err)
	}
	time.Sleep(time.Second) // time enough for the signal to cut the turn off
	finish()

	r.until("the worker has ended", func() bool { return len(worker.ended) > 0 })
	if err := <-worker.ended; err != nil {
		r.t.Errorf("the worker ended with %v", err)
	}
}

func TestClaudeChatExampleSendsPlainTextAndDrains(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{})
	start, submit, answers := r.claudeChat()
	worker := start("worker.txt")
	defer worker.kill()

	for i, text := range r.promptsLikeCommands() {
		submit(text, text)
		r.until("the prompt is answered", func() bool { return strings.Count(answers(), reply) > i })
	}
	r.attachedNoFile()

	r.terminateDuringTurn(worker, func() { submit("last", "PROMPT-last") })
	if got := answers(); !strings.HasSuffix(got, "last true "+reply) {
		t.Errorf("the last prompt has no answer:\n%s", got)
	}
	r.hadTurns("PROMPT-slash", "PROMPT-shell", "PROMPT-file", "PROMPT-last")
}

func TestCodexOutboxExampleSendsPlainTextAndDrains(t *testing.T) {
	t.Parallel()
	r := newRun(t, codex{})
	env, thread := r.codexChat()
	worker := r.start([]string{"tundish", "outbox", "run"}, env, "worker.txt")
	defer worker.kill()

	for _, text := range r.promptsLikeCommands() {
		r.tundish("outbox", "accept", "web", thread, text)
		r.until("the outbox is empty", func() bool { return r.tundish("outbox", "list") == "" })
	}
	r.attachedNoFile()

	// The guide names this exception.
	const skillText = "the steps of an installed skill"
	r.write(filepath.Join(r.home, ".agents", "skills", "greet", "SKILL.md"), "---\nname: greet\ndescription: Greets.\n---\n"+skillText)
	r.terminateDuringTurn(worker, func() { r.tundish("outbox", "accept", "web", thread, "PROMPT-last $greet") })
	if last := r.model.last(); !strings.Contains(last.text(), skillText) {
		t.Error("$NAME no longer loads a skill, so correct docs/guides/chat.md")
	}
	if left := r.tundish("outbox", "list"); left != "" {
		t.Errorf("the last prompt was not delivered: %s", left)
	}
	r.hadTurns("PROMPT-first", "PROMPT-slash", "PROMPT-shell", "PROMPT-file", "PROMPT-last")
}

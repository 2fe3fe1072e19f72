package session

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// A shell plays Codex, whose commands are recognised by a variable that tundish reads from /proc.
// Rules: SEE-3.2
func TestAPromptOfCodexEndsWhenItsCommandStarts(t *testing.T) {
	d := newDesk(t)
	w := d.start("codex", d.clone("app", "me/app", "main"))
	w.hook.Input.Transcript = filepath.Join(d.Home, "rollout-thread7.jsonl")
	d.write(w.hook.Input.Transcript, `{"type":"task_started"}`+"\n"+`{"payload":{"type":"function_call","call_id":"1","arguments":"{\"cmd\":\"make\"}"}}`)
	w.fire("UserPromptSubmit")
	d.must(d.Turns.RecordDialog(t.Context(), w.hook.ForTurns()))
	// Linux rounds the start of a process down to a hundredth of a second. Without this pause, a command
	// could seem older than the dialog.
	time.Sleep(50 * time.Millisecond)

	startCommand := func(thread string) (end func()) {
		server := exec.CommandContext(t.Context(), "sh")
		server.Args = []string{"codex", "-c", "CODEX_THREAD_ID=" + thread + " sh -c 'echo; read -r line'; :"}
		input, _ := server.StdinPipe()
		output, _ := server.StdoutPipe()
		d.must(server.Start())
		_, err := output.Read(make([]byte, 1))
		d.must(err)
		d.must(os.Chtimes(w.hook.Input.Transcript, time.Time{}, time.Now())) // so that no result is cached
		return func() { _, _ = input.Close(), server.Wait() }
	}
	defer startCommand("thread8")()
	w.isIn(Waiting)
	end := startCommand("thread7")
	w.isIn(Working)
	end()
	w.isIn(Working)
}

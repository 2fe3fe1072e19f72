//go:build linux

package hosttest_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// trust does to new hooks what a person does with /hooks, and sees to it that
// `tundish doctor` knows the difference (SETUP-6).
func (c codex) trust(r *run) {
	r.t.Helper()
	text := r.read(c.settings(r))
	hooks := slices.DeleteFunc(c.listed(r), func(hook known) bool { return strings.Contains(text, hook.Key) })
	if len(hooks) == 0 {
		return
	}
	untrusted := func() (bool, string) {
		out, _ := r.try(r.env, "tundish", "doctor", "codex")
		return strings.Contains(out, "Codex does not trust the hooks"), out
	}
	if is, out := untrusted(); !is {
		r.t.Errorf("hooks that Codex was not told to trust are found to be in order: %s", out)
	}
	for _, hook := range hooks {
		hash, content, ofPlugin := strings.Cut(hook.CurrentHash, "/") // that of the plugin's files is behind the hook's own
		text += fmt.Sprintf("\n[hooks.state.%q]\ntrusted_hash = %q\n", hook.Key, hash)
		if ofPlugin {
			text += fmt.Sprintf("trusted_content_hash = %q\n", content)
		}
	}
	r.write(c.settings(r), text)
	if is, out := untrusted(); is {
		r.t.Errorf("hooks that Codex was told to trust are found to be untrusted: %s", out)
	}
}

// known is a hook as Codex sees it.
type known struct{ Key, CurrentHash string }

// listed asks Codex for its hooks, which it tells to the programs that embed it.
func (c codex) listed(r *run) []known {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(r.bin, "codex"), "app-server")
	cmd.Dir, cmd.Env = r.work, r.env
	in, err := cmd.StdinPipe()
	if err != nil {
		r.t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		r.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		r.t.Fatal(err)
	}
	defer func() { cancel(); _ = cmd.Wait() }()
	fmt.Fprintln(in, `{"id":1,"method":"initialize","params":{"clientInfo":{"name":"test","version":"1"}}}`)
	answers := bufio.NewScanner(out)
	answers.Buffer(nil, 1<<20)
	for answers.Scan() {
		var answer struct {
			ID     int
			Result struct{ Data []struct{ Hooks []known } }
		}
		if err := json.Unmarshal(answers.Bytes(), &answer); err != nil {
			r.t.Fatal(err)
		}
		switch {
		case answer.ID == 1:
			fmt.Fprintf(in, "%s\n%s\n", `{"method":"initialized"}`, compact(object{
				"id": 2, "method": "hooks/list", "params": object{"cwds": []string{r.work}},
			}))
		case answer.ID == 2 && len(answer.Result.Data) == 1 && len(answer.Result.Data[0].Hooks) > 0:
			return answer.Result.Data[0].Hooks
		case answer.ID == 2:
			r.t.Fatalf("Codex knows of no hooks: %s", strings.TrimSpace(answers.Text()))
		}
	}
	r.t.Fatalf("Codex did not list its hooks: %v", answers.Err())
	return nil
}

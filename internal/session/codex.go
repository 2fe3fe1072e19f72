package session

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// process is a process of this machine.
type process struct {
	id, parent int
	terminal   bool // it has one
	args       []string
	folder     string // working directory; empty if it is unknown
}

// Codex finds the process of Codex CLI that shows a session to its user. Ok is false if
// there is none, as with codex exec. from is a process that the session has started, and
// folder is the folder of the session.
//
// Codex runs hooks in a server that serves all sessions and outlives them. So the user's
// process can only be guessed: it has a terminal, works in the folder, and belongs to no
// other session in waits.
func Codex(from int, folder string, waits []Wakeable) (id int, ok bool) {
	return codexOf(processes(), from, folder, waits)
}

func codexOf(all []process, from int, folder string, waits []Wakeable) (id int, ok bool) {
	host := ancestor(all, from)
	if host.interactive() {
		return host.id, true
	}
	if !slices.Contains(host.args, "app-server") {
		return 0, false
	}
	free := func(p process) bool {
		return !slices.ContainsFunc(waits, func(s Wakeable) bool { return s.Waits && s.Process == p.id })
	}
	all = slices.DeleteFunc(all, func(p process) bool { return !p.interactive() || p.folder != "" && !same(p.folder, folder) })
	if i := slices.IndexFunc(all, free); i >= 0 {
		return all[i].id, true
	}
	if len(all) == 0 {
		return 0, false
	}
	return all[len(all)-1].id, true // it shows another session now
}

// ancestor returns the process of Codex that has started another process, directly or
// not.
func ancestor(all []process, from int) process {
	for range all {
		i := slices.IndexFunc(all, func(p process) bool { return p.id == from })
		if i < 0 {
			break
		}
		if all[i].codex() {
			return all[i]
		}
		from = all[i].parent
	}
	return process{}
}

func (p process) codex() bool {
	return len(p.args) > 0 && strings.HasPrefix(filepath.Base(p.args[0]), "codex")
}

// interactive reports whether a process is Codex in a terminal, and not one of its
// commands that end by themselves.
func (p process) interactive() bool {
	commands := []string{"exec", "e", "review", "app-server", "mcp-server", "mcp", "queue", "sandbox", "cloud", "login", "debug"}
	return p.codex() && p.terminal && !slices.ContainsFunc(p.args[1:], func(arg string) bool { return slices.Contains(commands, arg) })
}

// same reports whether two paths are the same folder.
func same(a, b string) bool {
	for _, path := range []*string{&a, &b} {
		if target, err := filepath.EvalSymlinks(*path); err == nil {
			*path = target
		}
	}
	return a == b
}

// CodexInput is what Codex tells a hook about a session.
type CodexInput struct {
	Session    string `json:"session_id"`
	Folder     string `json:"cwd"`
	Transcript string `json:"transcript_path"`
}

// ReadCodex reads the input of a hook. Missing or invalid values are empty.
func ReadCodex(r io.Reader) (in CodexInput) {
	_ = json.NewDecoder(r).Decode(&in)
	return in
}

// CodexIdle reports whether the last turn in a transcript has ended. A transcript that
// has not changed for a minute counts as idle.
func CodexIdle(transcript string, now time.Time) bool {
	file, err := os.Open(transcript)
	if err != nil {
		return true
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || now.Sub(info.ModTime()) > time.Minute {
		return true
	}
	const end = 64 << 10
	text := make([]byte, min(end, info.Size()))
	if _, err := file.ReadAt(text, info.Size()-int64(len(text))); err != nil {
		return true
	}
	begun := bytes.LastIndex(text, []byte(`"type":"task_started"`))
	ended := max(bytes.LastIndex(text, []byte(`"type":"task_complete"`)), bytes.LastIndex(text, []byte(`"type":"turn_aborted"`)))
	return ended > begun
}

// notice is the only text that Codex gets, because it treats the text as the user's own
// words (WAKE-7).
const notice = "There is new mail in your tundish inbox. A hook adds it to this prompt."

// NotifyCodex queues a notice for the session, whose prompt hook then adds the mail. A
// notice that Codex refuses counts as a wake-up: it is not tried again at once.
func NotifyCodex(ctx context.Context, r *Registration) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if exec.CommandContext(ctx, "codex", "queue", "--thread", r.ID, "--message", notice).Run() != nil {
		return false, r.Remember(time.Now())
	}
	return true, nil
}

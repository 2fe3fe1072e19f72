package main_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/internal/test/isolated"
)

// These tests use the home folders of testdata/released/record-mail.sh. They judge only what the hooks print, so
// they hold however today's program stores such mail.

// hostKind has what the recorded hosts differ in.
type hostKind struct {
	name, program         string
	settings, transcripts string // in the home folder
	variables             string // for its hooks
}

var (
	recordedClaude = hostKind{
		name: "claude-code", program: "claude", settings: ".claude/settings.json", transcripts: ".claude/projects/app",
		variables: "CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_PID=$$",
	}
	recordedCodex = hostKind{name: "codex", program: "codex", settings: ".codex/hooks.json", transcripts: ".codex/sessions"}
)

// oldHost is a shell on a terminal that passes for the host of a recorded session.
type oldHost struct {
	oldHome
	kind     hostKind
	folder   string // where its conversations run
	commands io.Writer
	answers  *bufio.Reader
}

func eachOldHost(t *testing.T, kind hostKind, archive string, test func(h *oldHost)) {
	eachDriver(t, func(t *testing.T, b build) {
		eachFixture(t, archive, func(t *testing.T, f fixture) {
			h := &oldHost{oldHome: oldHome{T: t, build: b, path: git.Resolve(f.dir)}, kind: kind}
			h.folder = h.path + "/app"
			h.unpack(f.path)
			h.takeOverOpenSessions(h.start())
			test(h)
		})
	})
}

func (h *oldHost) recordsFolder() string {
	return records.Open(h.path, h.path+recordedDatabase).Folder()
}

// unpack makes the files new, so that none expires as the fixture ages. Codex's locks keep their times, which must
// precede those of the saved deliveries.
func (h *oldHost) unpack(archive string) {
	h.sh(`tar -xmzf "$1"; mv "$2" "$3"`, archive, records.Open(h.path, recordedHome+recordedDatabase).Folder(), h.recordsFolder())
	h.sh(`[ ! -d .codex ] || tar -xzf "$1" .codex`, archive)
	h.sh(`find "$1" -type f -exec sed -i "s|\(transcript\"\?[ :]\"\)$2|\1$HOME|g" {} +`, h.recordsFolder(), recordedHome)

	// The recorded error must still follow the delivery.
	h.sh(`[ ! -f .claude/projects/app/failed.jsonl ] || sed -i "s/\"timestamp\":\"[^\"]*/\"timestamp\":\"$1/" .claude/projects/app/failed.jsonl`, time.Now().Format(time.RFC3339Nano))
}

// start starts the shell, and returns its process id.
func (h *oldHost) start() int {
	reader, writer, err := os.Pipe()
	if err != nil {
		h.Fatal(err)
	}
	defer reader.Close()
	_, terminal := pseudoTerminal(h.T)

	cmd := exec.CommandContext(h.Context(), "sh", "-c", `while read -r line <&3; do eval "$line" >output 2>&1 3<&-; echo $?; done`)
	cmd.Args[0] = h.kind.program
	cmd.Dir = h.path
	cmd.Env = append([]string{
		"HOME=" + h.path, "PATH=" + filepath.Dir(h.build.path) + ":" + os.Getenv("PATH"), isolated.HiddenConfiguration(), isolated.PatientHooks,
	}, h.build.env...)
	cmd.Stdin = terminal
	cmd.ExtraFiles = []*os.File{reader}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	answers, err := cmd.StdoutPipe()
	if err != nil {
		h.Fatal(err)
	}

	if err := cmd.Start(); err != nil {
		h.Fatal(err)
	}
	h.Cleanup(func() {
		_ = writer.Close()
		_ = cmd.Wait()
	})
	h.commands = writer
	h.answers = bufio.NewReader(answers)
	return cmd.Process.Pid
}

// takeOverOpenSessions edits the release's files as if it had seen a session in this home folder and in a process.
func (h *oldHost) takeOverOpenSessions(pid int) {
	paths, _ := filepath.Glob(filepath.Join(h.recordsFolder(), "open", "*"))
	for _, path := range paths {
		text := h.sh(`cat "$1"`, path)
		field := func(name string) string {
			return regexp.MustCompile(`(?m)^` + name + ` "(.*)"$`).FindStringSubmatch(text)[1]
		}
		old := &session.Session{Key: field("key"), StartTime: field("birth"), PIDNamespace: field("space")}
		own := &session.Session{StartTime: process.StartTime(pid), PIDNamespace: process.PIDNamespace()}
		own.Key = records.KeyIn(records.Key(h.kind.name, pid), own.PIDNamespace)

		for name, value := range map[string]string{"key": own.Key, "process": strconv.Itoa(pid), "birth": own.StartTime, "space": own.PIDNamespace} {
			text = regexp.MustCompile("(?m)^"+name+" .*").ReplaceAllLiteralString(text, fmt.Sprintf("%s %q", name, value))
		}
		h.sh(`printf %s "$2" >"$1"`, path, strings.ReplaceAll(text, recordedHome, h.path))

		const rename = `find .local -name "*$1*" | while read -r file; do mv "$file" "${file%"$1"*}$2${file##*"$1"}"; done`
		h.sh(rename, old.Key, own.Key)
		h.sh(rename, records.ID(old), records.ID(own))
		h.sh(`find .local -lname "../open/$1" -exec ln -sfn "../open/$2" {} \;`, old.Key, own.Key)
	}
}

func (h *oldHost) transcript(conversation string) string {
	return filepath.Join(h.path, h.kind.transcripts, conversation+".jsonl")
}

// hook runs the hook that the release has written for an event, and returns what it prints.
func (h *oldHost) hook(conversation, event string, input map[string]string) string {
	h.Helper()
	var settings struct {
		Hooks map[string][]struct{ Hooks []struct{ Command string } }
	}
	if err := json.Unmarshal([]byte(h.sh(`cat "$1"`, h.kind.settings)), &settings); err != nil {
		h.Fatal(err)
	}

	input["hook_event_name"] = event
	input["session_id"] = conversation
	input["cwd"] = h.folder
	input["transcript_path"] = h.transcript(conversation)
	text, err := json.Marshal(input)
	if err != nil {
		h.Fatal(err)
	}
	h.sh(`printf %s "$1" >input; echo "$2 --now 1800003600" >hook.sh`, string(text), settings.Hooks[event][0].Hooks[0].Command)

	fmt.Fprintln(h.commands, h.kind.variables, "sh hook.sh <input")
	status, err := h.answers.ReadString('\n')
	output := h.sh("cat output")
	if status != "0\n" {
		h.Fatalf("the hook of %s ends with %q (%v):\n%s", event, status, err, output)
	}
	return output
}

func (h *oldHost) begin(conversation, source string) string {
	h.Helper()
	return h.hook(conversation, "SessionStart", map[string]string{"source": source})
}

// turn runs the hooks of a turn that the user types, and in which the model calls a tool and answers.
func (h *oldHost) turn(conversation string) string {
	h.Helper()
	output := h.hook(conversation, "UserPromptSubmit", map[string]string{"prompt": "Go on."})

	afterTool, answer := "PostToolBatch", `{"type":"assistant","message":{"model":"opus"}}`
	if h.kind == recordedCodex {
		afterTool, answer = "PostToolUse", `{"payload":{"type":"message","role":"assistant"}}`
	}
	h.sh(`echo "$2" >>"$1"`, h.transcript(conversation), answer)

	output += h.hook(conversation, afterTool, map[string]string{})
	return output + h.hook(conversation, "Stop", map[string]string{})
}

// repeats fails unless the output of hooks has these saved messages, each once, and no others.
func (h *oldHost) repeats(output string, want ...string) {
	h.Helper()
	got := regexp.MustCompile(`(first|second) saved message`).FindAllString(output, -1)
	if !slices.Equal(got, want) {
		h.Errorf("the hooks repeat %q, want %q:\n%s", got, want, strings.ReplaceAll(output, " and so on", ""))
	}
}

// Rules: STO-6.7, WAKE-10.4
func TestUpgradeRepeatsTheMailOfAFailedTurn(t *testing.T) {
	eachOldHost(t, recordedClaude, "turn-open.tar.gz", func(h *oldHost) {
		h.repeats(h.turn("failed"), "first saved message", "second saved message")
		h.repeats(h.turn("failed"))
	})
}

// The name belongs to the recorded path, which need not exist.
// Rules: STO-6.7, WAKE-10.4
func TestUpgradePassesTheMailOfAFailedTurnToTheNextSession(t *testing.T) {
	eachOldHost(t, recordedClaude, "turn-closed.tar.gz", func(h *oldHost) {
		h.folder = recordedHome + "/app"
		h.repeats(h.begin("next", "startup")+h.turn("next"), "first saved message", "second saved message")
		h.repeats(h.turn("next"))
	})
}

// The release has not yet seen a hook of the conversation on the screen.
// Rules: STO-6.7, SES-7.2
func TestUpgradeRepeatsMailThatWentOffTheScreen(t *testing.T) {
	eachOldHost(t, recordedCodex, "replay-saved.tar.gz", func(h *oldHost) {
		h.repeats(h.begin("shown", "clear")+h.turn("shown"), "first saved message", "second saved message")
		h.repeats(h.turn("shown"))
	})
}

// The release has repeated the first message, and had no room for the second.
// Rules: STO-6.7, SES-7.2
func TestUpgradeFinishesARepeatThatHasBegun(t *testing.T) {
	eachOldHost(t, recordedCodex, "replay-scheduled.tar.gz", func(h *oldHost) {
		h.repeats(h.turn("shown"), "second saved message")
		h.repeats(h.turn("shown"))
	})
}

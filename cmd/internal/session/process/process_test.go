package process

import (
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

// Rules: SES-6.1
func TestOnlyInteractiveProcessesAreAttended(t *testing.T) {
	for line, want := range map[string]bool{
		"codex /opt/codex resume --last": true, "codex /bin/codex exec hi": false, "codex /bin/codex app-server": false, "codex sh -c codex": false,
		"codex /bin/codex --profile review -C cloud": true, "codex /bin/codex -C cloud review": false,
		"gemini node --max-old-space-size=9 /x/gemini.js": true, "gemini node /x/gemini.js --prompt=hi": false,
		"opencode /bin/opencode": true, "opencode /bin/opencode run hi": false, "copilot /bin/copilot -p hi": false,
	} {
		words := strings.Fields(line)
		agentHost, _ := host.Find(words[0])
		if (Process{Args: words[1:], Terminal: "/dev/pts/0"}).IsInteractive(agentHost) != want || (Process{Args: words[1:]}).IsInteractive(agentHost) {
			t.Errorf("%s: want %v in a terminal, and false without one", line, want)
		}
	}
}

func TestAHostIsNotTakenForAProgramWithALongerName(t *testing.T) {
	for line, want := range map[string]bool{
		"pi /usr/bin/pi": true, "pi node /usr/bin/pi": true, "pi pi-rpc": true, "codex /x/codex-x86_64": true, "claude-code claude.exe": true,
		"pi /usr/bin/pipenv run tundish": false, "pi pixi run test": false,
	} {
		words := strings.Fields(line)
		agentHost, _ := host.Find(words[0])
		if got := (Process{Args: words[1:]}).Is(agentHost); got != want {
			t.Errorf("%s: got %v", line, got)
		}
	}
}

// Rules: WAKE-7.1
func TestProcessListIncludesThisProcess(t *testing.T) {
	if runtime.GOOS != "linux" && runtime.GOOS != "darwin" {
		t.Skip("Windows and the BSDs do not tell the terminals of processes, so they are not listed")
	}
	if !slices.ContainsFunc(All(), func(p Process) bool {
		return p.ID == os.Getpid() && p.Parent == os.Getppid() && slices.Equal(p.Args, os.Args) && time.Since(p.Started).Abs() < 24*time.Hour
	}) {
		t.Error("this process is not listed as it is")
	}
}

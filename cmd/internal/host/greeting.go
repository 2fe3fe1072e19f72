package host

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// maxGreetingBytes is the size of the longest greeting (SES-5).
const maxGreetingBytes = 400

// greetingWords follow the agent's name in each greeting.
const greetingWords = " in tundish, the mail between agents. "

// SuggestedWait is the value of --wait that the instructions for agents suggest. It is below the
// two minutes after which Claude Code and opencode stop waiting for a command. An answer that takes
// longer arrives as mail (SES-5.3).
const SuggestedWait = "90s"

// Greeting has the facts that an agent is given when a conversation begins.
type Greeting struct {
	Name    string // the agent's name
	Person  string // the user's name; empty if it is unknown
	Program string // the command by which the agent runs tundish, with any --db and --config
	Watched bool   // the agent gets mail about builds and reviews of its branch
}

// Greet returns the text of a greeting. If long names leave too little room, it leaves out the later
// sentences.
func (h Host) Greet(g Greeting) string {
	text := "You are " + g.Name + greetingWords
	if g.Person != "" {
		text += "Your user is " + g.Person + ". "
	}
	if g.Watched {
		text += "Mail, failed builds and reviews come by themselves. "
	} else {
		text += "Mail reaches you by itself. "
	}

	send := "To write: " + g.Program + " send NAME '…'. "
	if !h.hasShellMarker() {
		send = "To write: " + g.Program + " send --as " + g.Name + " NAME '…'. " // tundish cannot detect the sender in this shell
	}

	quoting := `In '…' write ' as '\''. `
	if win.Is {
		quoting = WindowsQuoting + " "
	} else if h.Sessions.HereDocuments {
		quoting += "For several lines, use <<'EOF' in place of '…'. "
	}

	if len(text+send+quoting) > maxGreetingBytes {
		withoutFlags, _, _ := strings.Cut(g.Program, " --")
		send = "To write, see " + withoutFlags + " send --help. "
	}

	rest := []string{send, quoting, "--wait " + SuggestedWait + " awaits the answer. ", "--delay 20m sets a reminder. ", g.Program + " agents lists names. "}
	if g.Watched {
		rest = slices.Insert(rest, 4, "After a push, "+g.Program+" ci asks for mail of a pass too. ")
	}
	for _, more := range rest {
		if len(text+more) <= maxGreetingBytes {
			text += more
		}
	}
	return strings.TrimSpace(text) + "\n"
}

// WindowsQuoting tells an agent how to quote a text in either shell. Windows PowerShell 5.1 drops
// the double quotes of an argument.
const WindowsQuoting = `In '…' write ' as '\'' in Bash, but as '' in PowerShell. There, avoid ", which 5.1 drops.`

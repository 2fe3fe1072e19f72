// Command tundish is a local mail system for agents: an inbox that they subscribe to, and an outbox
// of prompts for their sessions. It links neither HTTP nor PostgreSQL, so that hooks start fast,
// and runs tundish-net for commands that need them. The commands are listed in
// cmd/internal/wiring/commands.go.
package main

import (
	"os"

	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/wiring"
)

func main() {
	growStack(0)
	program := wiring.Program()
	program.BecomeNet = netprogram.Become
	os.Exit(program.Run())
}

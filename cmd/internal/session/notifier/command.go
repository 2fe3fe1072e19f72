package notifier

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain"
)

const commandTime = 10 * time.Second

// Run runs a command once, without a shell. The text is on standard input and in TUNDISH_TEXT, and
// never among the arguments. The link, which may be empty, is in TUNDISH_LINK.
// A command that takes too long is killed with its children (NOTIFY-4).
func Run(ctx context.Context, lookup searchpath.Lookup, command []string, folder, text, link string) error {
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	var stderr strings.Builder
	cmd := lookup.Command(ctx, command[0], command[1:]...)
	cmd.Dir = folder
	cmd.Env = append(cmd.Environ(), notify.TextVariable+"="+text, notify.LinkVariable+"="+link)
	cmd.Stdin, cmd.Stderr, cmd.WaitDelay = strings.NewReader(text+"\n"), &stderr, time.Second
	switch err := process.RunInGroup(cmd, nil); {
	case cmd.ProcessState != nil && cmd.ProcessState.Success(): // also if it has left a child behind
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("%s was stopped after %v", command[0], commandTime)
	default:
		return fmt.Errorf("%s failed: %s", command[0], strings.TrimSuffix(err.Error()+": "+domain.Truncate(strings.TrimSpace(stderr.String()), 200), ": "))
	}
}

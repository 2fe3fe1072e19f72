package inboxcmd

import (
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain/inbox"
)

// The completions offer what the flags take.
func TestCompletionsOfferWhatTheFlagsTake(t *testing.T) {
	cmd := Subscribe(cli.NewEnv(cli.Program{}))
	for name, read := range map[string]func(string) error{
		"select": func(text string) error {
			_, err := parseChoice("select", text, inbox.SinceLastRead, inbox.Latest, inbox.LatestPerKey)
			return err
		},
		"consume": func(text string) error { _, err := parseChoice("consume", text, inbox.OnRead, inbox.OnAck); return err },
		"share":   func(text string) error { _, err := parseChoice("share", text, inbox.All, inbox.One); return err },
		"start": func(text string) error {
			_, err := parseChoice("start", text, inbox.StartAll, inbox.StartNew)
			return err
		},
	} {
		offer, ok := cmd.GetFlagCompletionFunc(name)
		if !ok {
			t.Errorf("--%s is not completed", name)
			continue
		}
		values, _ := offer(cmd, nil, "")
		if len(values) < 2 {
			t.Errorf("--%s offers %q", name, values)
		}
		for _, value := range values {
			if err := read(value); err != nil {
				t.Error(err)
			}
		}
	}
}

// Package inboxcmd defines the commands that publish, subscribe to, read and acknowledge items, and
// also status, watch and wake.
//
// Each command has a file of its name, with an exported function that returns its cobra.Command. A
// command parses its flags, calls app or service, and prints the result. nack.go is a short
// example; pull.go and pull_hook.go are the path that every hook takes.
package inboxcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

type publishFlags struct {
	key, keySelector       string
	dedupe, dedupeSelector string
	times                  TimeFlags
	lines, raw             bool
}

const publishHelp = `Publish a JSON item to a queue, and print its id once the item is on disk.

An agent receives the item if it subscribes to QUEUE, even if it subscribes
later (see "tundish subscribe"). Use "tundish show ID" to see who hasn't pulled
the item yet, and "tundish log" to see when an agent received it.

If JSON is omitted or is -, the item is read from standard input. With --lines,
each line is a separate item; invalid lines are reported, and the rest are
stored.

With --raw, the input is plain text and is stored as a JSON string. If you
combine --raw with --lines, each non-blank line becomes an item.

--delay and --at schedule the item for later. The command then prints
"scheduled N", along with the local time if the output is a terminal. Use
"tundish list --scheduled" to see scheduled items, and "tundish unschedule N" to
cancel one.

With --expires, the item is no longer delivered once it expires. Subscribers
that missed it see it in their dropped= count.`

// Publish returns the command tundish publish.
func Publish(env *cli.Env) *cobra.Command {
	var flags publishFlags
	cmd := &cobra.Command{
		Use:   "publish QUEUE [JSON]",
		Short: "Publish a JSON item to a queue and print its id",
		Long:  publishHelp,
		Example: `  tundish publish ci '{"repo":"web","ok":false}' --key ci:web
  curl -s https://example.com/event.json | tundish publish events
  tundish publish events --lines --key-jq .repo <events.ndjson
  tundish publish jobs --raw 'Fix the login page.'
  tundish publish jobs --lines --raw <tasks.txt
  gh run list --json databaseId,name,url --jq '.[]' |
    tundish publish runs --lines --dedupe-jq .databaseId
  tundish publish reviews '"look again"' --delay 2h --expires 1d
  tundish publish standup '"begins"' --at 2099-07-29T09:00:00Z`,
		Args: flags.checkOperands,
		RunE: func(cmd *cobra.Command, args []string) error {
			message, err := flags.buildMessage(env, cmd, args[0])
			if err != nil {
				return err
			}
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				if flags.lines { // the input may last for days, so check the database first
					if _, err := s.Inbox.Now(cmd.Context()); err != nil {
						return err // the server cannot be reached
					}
					trial := app.Message{Queue: message.Queue, Payload: []byte("null"), Expires: message.Expires}
					if _, err := s.Inbox.Prepare(cmd.Context(), trial); err != nil {
						return err // each line would be refused
					}
					env.Notes(s.QueueNameNotes(cmd.Context(), message.Queue))
					return publishLines(cmd.Context(), env, s, message, flags.raw)
				}
				return publishOne(cmd.Context(), env, s, message, args[1:], flags.raw)
			})
		},
	}
	cmd.Flags().StringVar(&flags.key, "key", "", "a `KEY` to filter on, such as slack:C123")
	cmd.Flags().StringVar(&flags.keySelector, "key-jq", "", "extract the key from the payload with this jq `EXPRESSION`")
	cmd.Flags().StringVar(&flags.dedupe, "dedupe", "", "skip the item if one with this `ID` was published to the queue in the last 24 hours")
	cmd.Flags().StringVar(&flags.dedupeSelector, "dedupe-jq", "", "extract the --dedupe ID from the payload with this jq `EXPRESSION`; each duplicate restarts the 24-hour window")
	flags.times.Define(cmd, "publish", "item")
	cmd.Flags().BoolVar(&flags.lines, "lines", false, "publish each line of standard input as an item")
	cmd.Flags().BoolVar(&flags.raw, "raw", false, "accept plain text instead of JSON, and store it as a string")
	env.AddJSON(cmd)
	return cmd
}

// checkOperands checks the arguments. If there are too many, the payload probably lacked quotation
// marks and was split by the shell (CMD-5).
func (f *publishFlags) checkOperands(cmd *cobra.Command, args []string) error {
	if err := cli.Operands("QUEUE", "[JSON]")(cmd, args[:min(len(args), 2)]); err != nil {
		return err
	}

	if len(args) > 2 {
		what, example := "JSON", `'{"a": 1}'`
		if f.raw {
			what, example = "text", "--raw 'Fix the login page.'"
		}
		if args[1] == "-" || args[2] == "-" {
			return cli.Usage("give one of them", "- and %s were both given", what)
		}
		return cli.Usage("put the whole "+what+" in single quotes: tundish publish "+domain.Escape(args[0])+" "+example,
			"unexpected argument %q after %q", domain.Shorten(args[2]), domain.Shorten(args[1]))
	}

	hasPayload := len(args) == 2 && args[1] != "-"
	if f.lines && hasPayload {
		remedy := "leave it out, or leave --lines out"
		if looksLikeFile(args[1]) {
			remedy = "to read that file, write <" + shell.Quote(args[1])
		}
		return cli.Usage(remedy, "--lines reads standard input, and %q was given too", domain.Shorten(args[1]))
	}
	return nil
}

// buildMessage returns the message that the flags describe, without its payload. It checks
// everything that needs neither the input nor the database.
func (f *publishFlags) buildMessage(env *cli.Env, cmd *cobra.Command, queue string) (message app.Message, err error) {
	message = app.Message{Queue: queue, KeySelector: f.keySelector, Dedupe: f.dedupe, DedupeSelector: f.dedupeSelector}
	if err := inbox.CheckQueue(queue); err != nil {
		return message, err
	}
	given := func(name string) bool { return cmd.Flags().Changed(name) }
	if message.Release, message.Expires, err = f.times.Parse(env, cmd); err != nil {
		return message, err
	}

	switch {
	case (given("delay") || given("at")) && f.lines:
		return message, cli.Usage("publish such items one at a time", "--delay and --at are not for --lines")
	case given("key") && given("key-jq"):
		return message, cli.Usage("give one of them", "--key and --key-jq were both given")
	case given("dedupe") && given("dedupe-jq"):
		return message, cli.Usage("give one of them", "--dedupe and --dedupe-jq were both given")
	case given("dedupe") && f.lines:
		return message, cli.Usage("take the id from each line with --dedupe-jq", "--dedupe is not for --lines")
	case given("dedupe") && inbox.CheckDedupe(f.dedupe) != nil:
		return message, inbox.CheckDedupe(f.dedupe)
	case given("key-jq") && strings.TrimSpace(f.keySelector) == "":
		return message, &domain.Error{Code: domain.Expression, Text: "--key-jq is empty", Remedy: "give an expression such as .repo, or leave it out"}
	case given("dedupe-jq") && strings.TrimSpace(f.dedupeSelector) == "":
		return message, &domain.Error{Code: domain.Expression, Text: "--dedupe-jq is empty", Remedy: "give an expression such as .id, or leave it out"}
	case env.JSON && f.lines:
		return message, cli.Usage("leave --json out: the ids are JSON already", "--json is not for --lines")
	case given("key"):
		message.Key = &f.key
		return message, inbox.CheckKey(f.key)
	}
	return message, nil
}

func publishOne(ctx context.Context, env *cli.Env, s *service.Service, message app.Message, payload []string, isRaw bool) (err error) {
	isArgument := len(payload) == 1 && payload[0] != "-"
	switch {
	case isArgument && isRaw:
		noteIfFileName(env, payload[0])
		message.Payload, err = textPayload([]byte(payload[0]))
	case isArgument:
		message.Payload = []byte(payload[0])
	case isRaw:
		message.Payload, err = readTextPayload(env)
	default:
		message.Payload, err = readPayload(env)
	}
	if err != nil {
		return err
	}

	published, err := s.Publish(ctx, message)
	if err != nil {
		return withHint(err, payloadHint(env.CommandLine, message.Queue, string(message.Payload), isArgument))
	}

	times := ""
	if !published.Duplicate { // a duplicate keeps the times of the first publish
		times = DescribeTimes(ctx, env, s.Inbox, message.Release, message.Expires)
	}
	if published.Scheduled != 0 {
		return printScheduled(env, message, published, times)
	}

	env.PrintResult(publishedJSON{ID: published.ID, Duplicate: published.Duplicate}, "%d%s\n", published.ID, times)
	if published.Duplicate {
		env.Note("duplicate: %s was published to %s before, as item %d", dedupeFlag(message), message.Queue, published.ID)
	}
	env.Notes(published.Notes)
	return env.FlushStored(fmt.Sprintf("the item is stored under id %d", published.ID), "publish")
}

// dedupeFlag returns the flag, with its value, by which a message was recognized as a duplicate.
func dedupeFlag(m app.Message) string {
	if m.DedupeSelector != "" {
		return "--dedupe-jq " + m.DedupeSelector
	}
	return "--dedupe " + m.Dedupe
}

type publishedJSON struct {
	ID        int64 `json:"id"`
	Duplicate bool  `json:"duplicate"`
}

// Package inboxcmd defines the commands that publish, subscribe to, read and acknowledge items, and
// also status, watch and wake.
//
// Each command has a file of its name, with an exported function that returns its cobra.Command. A
// command parses its flags, calls app or service, and prints the result. nack.go is a short
// example; pull.go and pull_hook.go are the path that every hook takes.
package inboxcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/stdio"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/shell"
)

type publishFlags struct {
	key, keySelector       string
	dedupe, dedupeSelector string
	times                  TimeFlags
	lines                  bool
}

// Publish returns the command tundish publish.
func Publish(env *cli.Env) *cobra.Command {
	var flags publishFlags
	cmd := &cobra.Command{
		Use:   "publish QUEUE [JSON]",
		Short: "Publish a JSON item to a queue and print its id",
		Long: `Publish a JSON item to a queue and print its id once it is on disk.

Without JSON, or with -, the item is read from standard input. With --lines,
each line is an item; invalid lines are reported and the others are stored.

With --delay or --at, the item is published later and the command prints
"scheduled N", on a terminal with the local time. "list --scheduled" shows such
items, and "unschedule N" cancels one. An item is not delivered after --expires;
subscribers who missed it see it counted in dropped=.`,
		Example: `  tundish publish ci '{"repo":"web","ok":false}' --key ci:web
  curl -s https://example.com/event.json | tundish publish events
  tundish publish events --lines --key-jq .repo <events.ndjson
  gh run list --json databaseId,name,url --jq '.[]' |
    tundish publish runs --lines --dedupe-jq .databaseId
  tundish publish reviews '"look again"' --delay 2h --expires 1d
  tundish publish standup '"begins"' --at 2099-07-29T09:00:00Z`,
		Args: publishOperands,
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
					env.Notes(s.DurationNotes(message))
					env.Notes(s.QueueNameNotes(cmd.Context(), message.Queue))
					return publishLines(cmd.Context(), env, s, message)
				}
				return publishOne(cmd.Context(), env, s, message, args[1:])
			})
		},
	}
	cmd.Flags().StringVar(&flags.key, "key", "", "a `KEY` to filter on, such as slack:C123")
	cmd.Flags().StringVar(&flags.keySelector, "key-jq", "", "take the key from the payload with this jq `EXPRESSION`")
	cmd.Flags().StringVar(&flags.dedupe, "dedupe", "", "store nothing if the queue got an item with this `ID` in the last 24 hours")
	cmd.Flags().StringVar(&flags.dedupeSelector, "dedupe-jq", "", "take the ID for --dedupe from the payload with this jq `EXPRESSION`; a duplicate restarts the 24 hours")
	flags.times.Define(cmd, "publish", "item")
	cmd.Flags().BoolVar(&flags.lines, "lines", false, "read one JSON document per line from standard input")
	env.AddJSON(cmd)
	return cmd
}

// publishOperands checks the arguments. If there are too many, the JSON probably lacked quotation
// marks and was split by the shell (CMD-5).
func publishOperands(cmd *cobra.Command, args []string) error {
	if err := cli.Operands("QUEUE", "[JSON]")(cmd, args[:min(len(args), 2)]); err != nil {
		return err
	}
	if len(args) > 2 {
		if args[1] == "-" || args[2] == "-" {
			return cli.Usage("give one of them", "- and JSON were both given")
		}
		return cli.Usage(`put the whole JSON in single quotes: tundish publish `+domain.Escape(args[0])+` '{"a": 1}'`,
			"unexpected argument %q after %q", domain.Shorten(args[2]), domain.Shorten(args[1]))
	}
	hasPayload := len(args) == 2 && args[1] != "-"
	if lines, err := cmd.Flags().GetBool("lines"); err == nil && lines && hasPayload {
		return cli.Usage("leave it out, or leave --lines out", "--lines reads standard input, and %q was given too", domain.Shorten(args[1]))
	}
	return nil
}

// buildMessage returns the message that the flags describe, without its payload. It checks
// everything that needs neither the input nor the database.
func (f publishFlags) buildMessage(env *cli.Env, cmd *cobra.Command, queue string) (message app.Message, err error) {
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

func publishOne(ctx context.Context, env *cli.Env, s *service.Service, message app.Message, payload []string) (err error) {
	isArgument := len(payload) == 1 && payload[0] != "-"
	if isArgument {
		message.Payload = []byte(payload[0])
	} else if message.Payload, err = readPayload(env); err != nil {
		return err
	}
	published, err := s.Publish(ctx, message)
	if err != nil {
		return withHint(err, payloadHint(message.Queue, string(message.Payload), isArgument))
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

// readPayload reads standard input to its end.
func readPayload(env *cli.Env) ([]byte, error) {
	payload, err := env.ReadInput("JSON", app.MaxPayloadBytes)
	if err != nil {
		return nil, err
	}
	if len(payload) > app.MaxPayloadBytes {
		return nil, longInputError(env.Stdin, payload)
	}
	stdio.FreeLargeBuffers(len(payload))
	return payload, nil
}

// longInputError returns the error for an input that exceeds the limit; start is what has been
// read. It reads no more to find the size, because the input may never end (IN-2).
func longInputError(input *os.File, start []byte) error {
	var size int64
	if info, err := input.Stat(); err == nil && info.Mode().IsRegular() {
		size = info.Size()
	}
	err := tooLongError("the payload", size)
	if hasLines(start) {
		err.Remedy = linesHint
	}
	return err
}

// tooLongError returns the error for a payload that exceeds the size limit. size is 0 if it is
// unknown.
func tooLongError(what string, size int64) *domain.Error {
	length := fmt.Sprintf("at least %d bytes", app.MaxPayloadBytes+1)
	if size > 0 {
		length = fmt.Sprintf("%d bytes", size)
	}
	return &domain.Error{
		Code:   domain.Payload,
		Text:   fmt.Sprintf("%s is %s long, and an item holds at most %d", what, length, app.MaxPayloadBytes),
		Remedy: "store it in a file and publish the path",
	}
}

const linesHint = "to publish each line as an item, add --lines"

// hasLines reports whether the first of several lines is a JSON document by itself.
func hasLines(text []byte) bool {
	first, rest, _ := bytes.Cut(domain.TrimBOM(text), []byte("\n"))
	return len(rest) > 0 && json.Valid(first)
}

// payloadHint guesses why a payload is not JSON, and returns a remedy, or "" if it has none
// (CMD-5). isArgument says that the payload came from the command line and not from standard input.
func payloadHint(queue, text string, isArgument bool) string {
	text = strings.TrimSpace(text)
	switch {
	case text == "" && isArgument:
		return `give one JSON value in single quotes, such as '{"a": 1}', or - for standard input`
	case text == "":
		return "standard input held nothing"
	case !isArgument && hasLines([]byte(text)):
		return linesHint
	case !isArgument:
		return ""
	case json.Valid([]byte(queue)) && strings.ContainsAny(queue[:1], `{["`):
		return "the queue comes first: " + shell.Call(nil, "publish", text, queue)
	case looksLikeFile(strings.TrimPrefix(text, "@")):
		text = strings.TrimPrefix(text, "@")
		return "to publish what is in the file: " + shell.Call(nil, "publish", queue, "-") + " <" + shell.Quote(text)
	case strings.ContainsAny(text[:1], "{[") && !strings.ContainsAny(text, `"'`) && strings.ContainsFunc(text, unicode.IsLetter):
		return "the shell may have removed the quotation marks: put the JSON in single quotes"
	case !strings.ContainsAny(text, "{}[]\"',"):
		return `as text, in a shell: '"` + text + `"'`
	}
	return ""
}

// looksLikeFile reports whether an argument names an existing file, or ends with ".json".
func looksLikeFile(word string) bool {
	if strings.ContainsAny(word, "{}[]\"'\n") {
		return false
	}
	info, err := os.Stat(word)
	return err == nil && info.Mode().IsRegular() || strings.HasSuffix(word, ".json")
}

// withHint sets the remedy of an error about a payload, unless it has one already.
func withHint(err error, hint string) error {
	var e *domain.Error
	isAboutPayload := errors.As(err, &e) && e.Code == domain.Payload
	if hint == "" || !isAboutPayload || e.Remedy != "" {
		return err
	}
	hinted := *e
	hinted.Remedy = hint
	return &hinted
}

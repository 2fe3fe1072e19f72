package agentcmd

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

type sendFlags struct {
	as, wait, dedupe string
	times            inboxcmd.TimeFlags
}

const sendHelp = `Send a message to an agent or a person, and print its id. If TEXT is omitted or
is -, the message is read from standard input. Put TEXT in single quotes so that
the shell doesn't expand backticks or $.

WHO can be a comma-separated list, or @all for every other open session. Either
all recipients get the message or none do, and each id is printed on its own
line. On a terminal, the line also shows the recipient, and you're asked to
confirm any name that looks like a typo.

Replies go to ME, which defaults to TUNDISH_AS, then the calling session, then
your login name.

--wait blocks until a reply arrives, and prints only the reply. If the reply
comes from someone other than WHO, the sender's name is printed on standard
error. If the wait times out, the command exits with 1, and any later reply
arrives as ordinary mail. If WHO is already waiting for you, directly or through
others, the command exits with 1 immediately and tells you which message to
answer first.

--delay and --at schedule the message for later. The command then prints
"scheduled N", along with the local time if the output is a terminal. Use
"tundish list --scheduled" to see the message, and "tundish unschedule N" to
cancel it. To set a reminder, schedule a message to yourself. You can't combine
--wait with --delay, --at or --dedupe.`

// Send returns the command tundish send.
func Send(env *cli.Env) *cobra.Command {
	var flags sendFlags
	cmd := &cobra.Command{
		Use:   "send WHO [TEXT] [--as ME] [--wait DURATION | --delay DURATION]",
		Short: "Send a message to an agent or a person",
		Long:  sendHelp,
		Example: `  tundish send reviewer,tester 'feat/x is ready' --as planner
  git diff | tundish send reviewer - --as planner
  tundish send reviewer 'look at the deploy' --delay 20m --expires 2h
  tundish send reviewer 'sum up the day' --at 17:00
  verdict=$(tundish send reviewer --wait 10m 'may I merge feat/x?')`,
		Args: cli.OperandsAndText("WHO"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := flags.buildRequest(env, cmd, args[0])
			if err != nil {
				return err
			}
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				if request.To, err = confirmRecipients(cmd.Context(), env, s, request); err != nil { // before the user types the text
					return err
				}
				if request.Text, err = messageText(env, args[1:]); err != nil {
					return err
				}
				markIfTyped(env, s, request.Text)
				if request.Wait > 0 {
					return ask(cmd.Context(), env, s, request, flags.wait)
				}
				sent, err := s.Send(cmd.Context(), request)
				if err != nil {
					return err
				}
				startNotifierFor(cmd.Context(), env, request.To)
				return printSent(env, inboxcmd.DescribeTimes(cmd.Context(), env, s.Inbox, request.Release, request.Expires), sent...)
			})
		},
	}
	cmd.Flags().StringVar(&flags.as, "as", "", "the sender `ME`")
	cmd.Flags().StringVar(&flags.wait, "wait", "", "wait up to this `DURATION`, such as 10m, and print the reply")
	cmd.Flags().StringVar(&flags.dedupe, "dedupe", "", "skip any recipient who was sent a message with this `ID` in the last 24 hours")
	flags.times.Define(cmd, "send", "message")
	return cmd
}

// buildRequest returns the message that the flags describe, without its text.
func (f *sendFlags) buildRequest(env *cli.Env, cmd *cobra.Command, to string) (request app.Send, err error) {
	request = app.Send{From: cli.Person(f.as), To: to, Dedupe: f.dedupe}
	if request.From == "" {
		return request, cli.Missing(cmd, "--as ME")
	}
	if cmd.Flags().Changed("wait") {
		if request.Wait, err = inbox.ParseDuration(f.wait); err != nil {
			return request, &domain.Error{Code: domain.Invalid, Text: "--wait", Err: err}
		}
	}
	if request.Release, request.Expires, err = f.times.Parse(env, cmd); err != nil {
		return request, err
	}
	if _, err = inbox.Mailbox(request.From); err == nil && cmd.Flags().Changed("dedupe") {
		err = inbox.CheckDedupe(f.dedupe)
	}
	return request, err
}

// confirmRecipients checks the recipients of a message, and returns its To. A person at a terminal is
// asked about each name that looks mistyped (MSG-6.5).
func confirmRecipients(ctx context.Context, env *cli.Env, s *service.Service, request app.Send) (string, error) {
	names, err := s.Recipients(request)
	if err != nil || request.To == service.Everybody || !env.IsInteractive() || env.IsInAgent() {
		return request.To, err
	}

	suggestions, err := s.LikelyRecipients(ctx, names)
	if err != nil {
		return "", err
	}

	for i, name := range names {
		likely := suggestions[i]
		if likely == "" {
			continue
		}

		answer, err := env.Ask(fmt.Sprintf("There is no %s. Send to %s? [y/N, k keeps your spelling] ", name, likely))
		if err != nil {
			return "", err
		}
		switch answer {
		case "y", "yes":
			names[i] = likely
		case "k", "keep":
		default:
			return "", cli.Declined()
		}
	}
	return strings.Join(names, ","), nil
}

// markIfTyped marks a text as the user's own, if a person at a terminal sends it (SEE-8.1).
func markIfTyped(env *cli.Env, s *service.Service, text string) {
	if hasTerminal := cli.IsTerminal(env.Stdout) || cli.IsTerminal(env.Stderr); hasTerminal && !env.IsInAgent() {
		s.MarkAsUsers(text)
	}
}

// startNotifierFor starts the notifier if the message is for the user, so that a script's message
// notifies even while no session is open. In an agent's shell, which may be a sandbox, it leaves
// that to the hooks.
func startNotifierFor(ctx context.Context, env *cli.Env, to string) {
	settings := env.Notifications()
	if settings.Command == nil || env.IsInAgent() {
		return
	}
	if to == cmp.Or(settings.As, env.Sessions().Person()) {
		env.Sessions().StartNotifier(ctx, env.Launch(env.Notifications))
	}
}

// messageText returns the text of a message: the argument, or else standard input without its last
// newline. It escapes bytes that are not UTF-8, so that a stray byte in a log does not prevent the
// report of a failure (IN-1).
func messageText(env *cli.Env, args []string) (given string, err error) {
	if len(args) == 1 && args[0] != "-" {
		given = args[0]
	} else if given, err = env.ReadText("the text", inbox.MaxMessageBytes); err != nil {
		return "", err
	}
	if utf8.ValidString(given) || len(given) > inbox.MaxMessageBytes || strings.Contains(given, "\x00") {
		return given, nil // Send itself refuses a text that is too long or binary
	}
	env.Note(`the text has bytes that are not UTF-8; they are sent in the form \xfc`)
	return escapeInvalid(given), nil
}

// escapeInvalid writes each byte that is not part of a UTF-8 character as \xNN.
func escapeInvalid(text string) string {
	var b strings.Builder
	for i, r := range text {
		if r == utf8.RuneError && !strings.HasPrefix(text[i:], "\uFFFD") {
			fmt.Fprintf(&b, `\x%02x`, text[i])
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// printSent prints a line for each recipient of a message (MSG-9.1, MSG-10.1). times is from
// [inboxcmd.DescribeTimes].
func printSent(env *cli.Env, times string, all ...service.Sent) error {
	results := make([]string, len(all))
	for i, sent := range all {
		number, undo := strconv.FormatInt(sent.ID, 10), "unsend"
		result, forPeople := number, "sent to "+sent.To+" as mail "+number
		if sent.Scheduled != 0 {
			number, undo = strconv.FormatInt(sent.Scheduled, 10), "unschedule"
			result = "scheduled " + number
			forPeople = result + " for " + sent.To
		}
		if !sent.Duplicate { // a duplicate keeps the times of the first message
			forPeople += times
		}
		results[i] = result

		env.Notes(sent.Notes)
		if !env.Tabular() {
			env.Print("%s\n", result)
			continue
		}
		env.Print("%s\n", forPeople)
		if sent.IsStray || sent.Scheduled != 0 {
			env.Print("to take it back: %s\n", env.CommandLine(undo, number))
		}
	}

	return env.FlushStored("the message is sent as "+strings.Join(results, ", "), "send")
}

// ask sends a question, waits for the answer and prints it (MSG-5).
func ask(ctx context.Context, env *cli.Env, s *service.Service, request app.Send, wait string) error {
	ctx, cancel := context.WithDeadlineCause(ctx, env.Begun.Add(time.Duration(request.Wait)*time.Second), &domain.Error{
		Code: domain.Deadline, Text: "no answer from " + request.To + " came within " + wait, Remedy: "it will be delivered like other mail",
	})
	defer cancel()

	if _, err := env.Exists(ctx); err != nil {
		if ctx.Err() != nil {
			return &domain.Error{Code: domain.Deadline, Text: "the message was not sent: the server did not answer within " + wait}
		}
		return err
	}

	question, err := s.Ask(context.WithoutCancel(ctx), request)
	if err != nil {
		return err
	}
	startNotifierFor(ctx, env, request.To)
	env.Notes(question.Notes)

	question.Caller = env.Caller()
	from := request.To
	err = s.AwaitAnswer(ctx, question, env.Out, func(who, text string) []byte {
		from = who
		return []byte(text + "\n")
	})
	if err == nil && from != request.To {
		env.Note("the answer is from %s, not from %s", from, request.To)
	}
	return err
}

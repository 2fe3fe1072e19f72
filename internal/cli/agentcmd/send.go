package agentcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/address"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/internal/notes"
	"github.com/tundish-go/tundish/internal/session"
)

// Send is tundish send.
func Send(env *cli.Env) *cobra.Command {
	var as, wait string
	cmd := &cobra.Command{
		Use:   "send WHO [TEXT] [--as ME] [--wait DURATION]",
		Short: "Send a message to another agent and print its id",
		Long: `Send a message to another agent and print its id. The agent reads who wrote it and
how to answer. Without TEXT, or with -, the text is read from standard input.

ME is the sender, who gets the answer. Without --as, that is TUNDISH_AS, or else
your login name.

With --wait, the command waits for the answer and prints only that. If somebody else
than WHO answers, standard error says who it was. If no answer comes in this time, it
exits 1, and a later answer is delivered like other mail.`,
		Example: `  tundish send reviewer "feat/x is ready" --as planner
  git diff | tundish send reviewer - --as planner
  verdict=$(tundish send reviewer --wait 10m "may I merge feat/x?")`,
		Args: textOperands("WHO"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			request := app.Send{From: cli.Person(as), To: args[0]}
			if request.From == "" {
				return cli.Missing(cmd, "--as ME")
			}
			if cmd.Flags().Changed("wait") {
				if request.Wait, err = inbox.ParseDuration(wait); err != nil {
					return &domain.Error{Code: domain.Invalid, Text: "--wait", Err: err}
				}
			}
			for _, name := range []string{request.To, request.From} {
				if _, err := inbox.Mailbox(name); err != nil {
					return err
				}
			}
			if request.Text, err = text(env, args[1:]); err != nil {
				return err
			}
			if request.Wait > 0 {
				return sendAndWait(cmd.Context(), env, request, wait)
			}
			return env.WithInbox(cmd.Context(), func(in *app.Inbox) error {
				sent, err := send(cmd.Context(), env, in, request)
				if err != nil {
					return err
				}
				return printSent(env, sent)
			})
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "the sender `ME`")
	cmd.Flags().StringVar(&wait, "wait", "", "wait for the answer for this `DURATION`, such as 10m, and print it")
	return cmd
}

// Reply is tundish reply.
func Reply(env *cli.Env) *cobra.Command {
	var as string
	cmd := &cobra.Command{
		Use:   "reply ID [TEXT] [--as ME]",
		Short: "Answer a message and print the answer's id",
		Long: `Answer the message with this ID and print the answer's id. The answer goes to the
sender of the message. Without TEXT, or with -, it is read from standard input.

ME is who answers. Without --as, that is TUNDISH_AS, or else the agent who got the
message.`,
		Example: `  tundish reply 17 "yes, merge it"
  tundish reply 17 - <review.md`,
		Args: textOperands("ID"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var named inboxcmd.Tags
			id, err := named.ID(args[0])
			if err != nil {
				return err
			}
			request := app.Reply{Message: id, From: as, Asks: func(who string) bool { return session.Asks(askers(env.Database), who) }}
			if request.Text, err = text(env, args[1:]); err != nil {
				return err
			}
			return inboxcmd.WithTagged(cmd.Context(), env, named, func(in *app.Inbox) error {
				sent, err := in.Reply(cmd.Context(), request)
				if err != nil {
					return err
				}
				for _, line := range append(notes.OnReply(request.Message, sent), notes.OnOthersReply(request.Message, sent, env.Self(cmd, as))...) {
					env.Note("%s", line)
				}
				return printSent(env, sent)
			})
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "`ME`, who answers")
	return cmd
}

// textOperands checks the arguments of a command that takes a text. If there are too
// many, the shell has split a text without quotation marks.
func textOperands(name string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > 2 {
			return cli.Usage("put the whole text in quotation marks", "unexpected argument %q after %q", domain.Shorten(args[2]), domain.Shorten(args[1]))
		}
		return cli.Operands(name, "[TEXT]")(cmd, args)
	}
}

// text returns the text of a message: an argument, or standard input without its last
// newline.
func text(env *cli.Env, args []string) (string, error) {
	if len(args) == 1 && args[0] != "-" {
		return args[0], nil
	}
	read, err := env.ReadInput("the text", inbox.MaxMessageBytes+len("\r\n"))
	return strings.TrimSuffix(strings.TrimSuffix(string(read), "\n"), "\r"), err
}

// send sends a message. It prints a note if nobody has ever read mail under that name
// (MSG-6).
func send(ctx context.Context, env *cli.Env, in *app.Inbox, request app.Send) (app.Sent, error) {
	sent, err := in.Send(ctx, request)
	if err != nil || !sent.Unknown || awaited(env, sent.To) {
		return sent, err
	}
	agents, _ := in.Agents(ctx) // without them the note names no other
	for _, line := range notes.OnSend(sent, agents) {
		env.Note("%s", line)
	}
	return sent, nil
}

// awaited reports whether a session waits for the agent's mail, which may be its first.
func awaited(env *cli.Env, who string) bool {
	woken, _ := env.Sessions().Agents(env.Clock.Now()) // without it nobody can be woken, as far as is known
	return woken[who].Can
}

func printSent(env *cli.Env, sent app.Sent) error {
	env.Print("%d\n", sent.ID)
	return env.FlushStored(fmt.Sprintf("the message is sent as %d", sent.ID), "send")
}

// askers returns the folder that shows which agents have commands that wait for answers.
// It is empty for a database on a server, because those commands may run on other
// machines.
func askers(database string) string {
	if address.Is(database) {
		return ""
	}
	return session.Folder(database)
}

// sendAndWait sends a question, waits for the answer and prints it (MSG-5).
func sendAndWait(ctx context.Context, env *cli.Env, request app.Send, wait string) error {
	late := &domain.Error{
		Code: domain.Deadline, Text: "no answer from " + request.To + " came within " + wait, Remedy: "it will be delivered like other mail",
	}
	ctx, cancel := context.WithDeadlineCause(ctx, env.Begun.Add(time.Duration(request.Wait)*time.Second), late)
	defer cancel()
	var question app.Sent
	release := func() {}
	defer func() { release() }()
	err := inboxcmd.WaitLoop(ctx, env, func(in *app.Inbox, _ bool) (next inboxcmd.Step, err error) {
		if question.ID == 0 {
			release = session.Ask(askers(env.Database), request.From)
			question, err = send(context.WithoutCancel(ctx), env, in, request)
			return inboxcmd.Rest, err
		}
		if !env.Out.HasReader() { // such as when a host has killed the shell, but not this command
			return inboxcmd.Done, &domain.Error{Code: domain.Output, Text: "nobody reads the answer any more", Remedy: late.Remedy}
		}
		from, err := in.TakeAnswer(context.WithoutCancel(ctx), question, env.Out, nil)
		if from == "" {
			return inboxcmd.Rest, err
		}
		if from != request.To {
			env.Note("the answer is from %s, not from %s", from, request.To)
		}
		return inboxcmd.Done, err
	})
	if question.ID == 0 && errors.Is(err, late) {
		return &domain.Error{Code: domain.Deadline, Text: "the message was not sent: the server did not answer within " + wait}
	}
	return err
}

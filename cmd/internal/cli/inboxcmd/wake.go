package inboxcmd

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// wakeInputTime is the longest wait for the input of a hook that starts a waiter. Hosts wait 5 s.
const wakeInputTime = 3 * time.Second

type wakeFlags struct {
	as, every string
	only      []string
	auto      bool
	direct    bool

	// These hidden flags are for the plugins that init writes, and for Codex.
	process                  int
	session, transcript, key string
	plugin                   bool // see hookFlags
	inTurn                   bool
}

// Wake returns the command tundish wake.
func Wake(env *cli.Env) *cobra.Command {
	var flags wakeFlags
	cmd := &cobra.Command{
		Use:   "wake HOST [--auto | --as WHO]",
		Short: "Wait for mail that wakes an idle session",
		Long: `Wait until WHO has mail, print it and exit with 10. This command is run by the
hooks and plugins that "tundish init HOST --wake" installs. HOST is one of the
following: ` + host.WakeableList() + `.

Wake-ups are rate limited because each one costs a model request. See
"tundish docs wake".

Exits with 0 when the host exits, when another process takes over the session,
or if the session isn't interactive, as with "claude -p".`,
		Example: `  tundish init claude-code --as fixer --wake
  tundish wake claude-code --as fixer --every 5m --only builds`,
		Args: cli.Operands("HOST"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return host.WakeableNames(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			agentHost, ok := host.Find(args[0])
			if !ok || !agentHost.CanWake() {
				return cli.Usage("use one of "+strings.Join(host.WakeableNames(), ", "), "tundish cannot wake a session of %q", args[0])
			}
			if flags.direct {
				return runWaiterAsChild(cmd.Context(), env)
			}
			every, err := cli.DurationFlag("every", flags.every)
			if err != nil {
				return err
			}
			env.KeepLog = true
			waking := flags.wakeHook(env, agentHost)
			lacksInput := agentHost.Sessions.Notify != nil && flags.process == 0 && waking.Input.Conversation == ""
			if lacksInput || flags.key == "" && waking.Nameless() { // without its input, the hook would record a second session
				return nil
			}
			if flags.transcript == "" && env.YieldsToOtherHook(agentHost, flags.plugin) {
				return nil
			}
			waking.Every, waking.EagerRoutes = every, !cmd.Flags().Changed("every")
			env.FilterPath(waking.StartFolder)
			err = wakeSession(cmd.Context(), env, waking)
			recordFailure(env, &waking.Hook, "waiter", err)
			return err
		},
	}
	flags.addTo(cmd)
	return cmd
}

func (f *wakeFlags) addTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.as, "as", "", "use the name `WHO` for sessions that don't have their own")
	cmd.Flags().BoolVar(&f.auto, "auto", false, "name each session after its worktree and its host")
	cmd.Flags().StringVar(&f.every, "every", "1m", "wake at most once per `DURATION`; messages are always exempt, and so are builds and reviews unless you pass this flag")
	cmd.Flags().StringArrayVar(&f.only, "only", nil, "wake only for items from the subscription `NAME`; repeatable")
	cmd.Flags().IntVar(&f.process, "process", 0, "the `ID` of the host's process")
	cmd.Flags().StringVar(&f.session, "session", "", "the host's `ID` of the session")
	cmd.Flags().StringVar(&f.transcript, "transcript", "", "the `FILE` in which Codex logs the session")
	cmd.Flags().StringVar(&f.key, "key", "", "the `KEY` of the session, if another background process starts this one")
	cmd.Flags().BoolVar(&f.plugin, "plugin", false, "leave the mail to a hook that init has installed")
	cmd.Flags().BoolVar(&f.inTurn, "in-turn", false, "keep the jobs of a session that is in a turn, and take no mail")
	cmd.Flags().BoolVar(&f.direct, "direct", false, "exit 2 for mail and 1 for any failure, as Claude Code expects")
	for _, name := range []string{"direct", "process", "session", "transcript", "key", "plugin", "in-turn"} {
		cmd.Flags().Lookup(name).Hidden = true
	}
}

func (f *wakeFlags) wakeHook(env *cli.Env, agentHost host.Host) *session.WakeHook {
	hook := session.Hook{Host: agentHost, Getenv: env.Getenv, As: f.as, Auto: f.auto, Process: f.process, Inbox: env.WithInbox, Launch: env.Launch(env.FollowNotifications())}
	hook.Launch.WaiterArgs = func() []string { return env.Args }
	hook.Input = host.Input{Conversation: cmp.Or(f.session, env.Getenv(agentHost.Sessions.ConversationVariable)), Transcript: f.transcript}
	if agentHost.Sessions.Notify != nil && f.process == 0 {
		hook.Input = host.Input{}
		if !cli.IsTerminal(env.Stdin) {
			hook.Input = host.Read(&boundedInput{file: env.Stdin, until: time.Now().Add(wakeInputTime)})
		}
	}
	if agentHost.Sessions.WakesByStderr && !cli.IsTerminal(env.Stdin) { // it may be the first to see a new conversation
		hook.Input.Source = host.Read(&boundedInput{file: env.Stdin, until: time.Now().Add(hookInputTime)}).Source
	}
	hook.Waits = waitsIn(env)
	return &session.WakeHook{
		Hook: hook, Only: f.only, Program: env.MailCommand(agentHost, agentHost.MaxBytes-hook.LeadBytes()), Args: env.Args, Now: env.Clock.Now, Out: env.Out,
		Key: f.key, InTurn: f.inTurn,
	}
}

// runWaiterAsChild runs the waiter in a child process, and exits with 2 only if the child has
// printed mail. Claude Code wakes the session at exit code 2, but a Go program that crashes also
// exits with 2, which would wake the session again and again (WAKE-3).
func runWaiterAsChild(ctx context.Context, env *cli.Env) error {
	self, err := os.Executable()
	if err != nil {
		return &domain.Error{Code: domain.IO, Text: "the path of this program is not known", Err: err}
	}
	waiter := exec.CommandContext(ctx, self, slices.DeleteFunc(slices.Clone(env.Args), func(arg string) bool { return strings.HasPrefix(arg, host.DirectFlag) })...)
	waiter.Stdin, waiter.Stdout, waiter.Stderr = env.Stdin, env.Stdout, env.Stderr
	err = win.RunTied(waiter)
	switch ended, ok := errors.AsType[*exec.ExitError](err); {
	case ok && ended.ExitCode() == host.ExitWithMail:
		return cli.Exit(2)
	case ok:
		return cli.Exit(1)
	}
	return err
}

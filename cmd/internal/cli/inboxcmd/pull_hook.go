package inboxcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// The time limits of a pull in a hook (HOOK-1).
const (
	hookTime       = 2 * time.Second         // the default, without a limit from the environment or --timeout
	serverHookTime = 4500 * time.Millisecond // the default with a database server, which may be far away; hosts wait 5 s
	hookInputTime  = 200 * time.Millisecond  // the longest wait for the host's standard input
)

type hookFlags struct {
	host, event string
	subagents   bool
	auto        bool
	recipes     []string
	plugin      bool // the hook belongs to the host's plugin, and was not installed by init
}

func (f *hookFlags) define(flags *pflag.FlagSet) {
	flags.StringVar(&f.host, "hook", "", "format the output for a `HOST` hook: "+strings.Join(host.Names(), ", "))
	flags.StringVar(&f.event, "event", "", "with --hook: the hook `EVENT`, if the host doesn't provide it")
	flags.BoolVar(&f.subagents, "subagents", false, "with --hook: deliver inside subagents too")
	flags.BoolVar(&f.auto, "auto", false, "with --hook: name each session after its worktree and its host")
	flags.StringArrayVar(&f.recipes, "recipe", nil, "with --hook: deliver this `RECIPE`'s events for the session's branch; repeatable")
	flags.BoolVar(&f.plugin, "plugin", false, "with --hook: leave the mail to a hook that init has installed")
	flags.Lookup("plugin").Hidden = true
}

// complete adds completions for the hosts, and for the events of the host in --hook.
func (f *hookFlags) complete(cmd *cobra.Command) {
	events := func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
		h, _ := host.Find(f.host)
		return h.EventNames(), cobra.ShellCompDirectiveNoFileComp
	}
	err := errors.Join(
		cmd.RegisterFlagCompletionFunc("hook", cobra.FixedCompletions(host.Names(), cobra.ShellCompDirectiveNoFileComp)),
		cmd.RegisterFlagCompletionFunc("event", events),
	)
	if err != nil {
		panic(err) // both are defined
	}
}

// findHost returns the host that --hook names, and checks the flags that depend on it. ok is false
// if --hook was not given.
func (f *hookFlags) findHost(flags *pflag.FlagSet) (h host.Host, ok bool, err error) {
	if !flags.Changed("hook") {
		for _, name := range []string{"event", "subagents", "auto", "recipe"} {
			if flags.Changed(name) {
				return h, false, cli.Usage("add --hook HOST", "--%s was given without --hook", name)
			}
		}
		return h, false, nil
	}

	if h, ok = host.Find(f.host); !ok {
		return h, false, cli.Usage("use one of "+strings.Join(host.Names(), ", "), "there is no host %q", f.host)
	}

	for _, name := range f.recipes {
		lacksAuto := !f.auto && name != recipes.Watch
		if lacksAuto || !recipes.HasBranchEvents(name) {
			return h, false, cli.Usage("give --auto and a recipe such as github-ci", "the events of %q cannot go to the session on their branch", domain.Shorten(name))
		}
	}
	return h, true, nil
}

// pullInHook runs a pull as a host's hook, for one event (HOOK-1). If the session has ended, or
// the host is about to ask for a permission, it records that. For other events it delivers mail.
//
// It delivers nothing if the host accepts no text at this event, or if the event comes from a
// subagent and --subagents was not given. It then opens the database only if a subagent's git push
// must be recorded. If the host has killed the hook's shell, writing the output fails, so that
// nothing is marked as delivered (HOOK-2).
func pullInHook(env *cli.Env, cmd *cobra.Command, h host.Host, request app.Pull, limit timeLimit, f hookFlags) (err error) {
	if env.YieldsToOtherHook(h, f.plugin) {
		return nil
	}
	env.Out.Parent = os.Getppid()
	if !limit.isSet {
		limit = defaultHookLimit(env)
	}
	env.Migration = limit.migrationPolicy(env.Begun)
	hook := session.Hook{Host: h, Getenv: env.Getenv, As: request.Subscriber, Auto: f.auto, Recipes: f.recipes, Launch: env.Launch(env.Notifications), Waits: waitsIn(env)}
	hook.Launch.WaiterArgs = func() []string { return env.WaiterArgs(h, f.plugin) }
	defer func() { recordFailure(env, &hook, "hook", err) }()
	request.MaxBytes = hookBudget(h, request.MaxBytes, cmd.Flags().Changed("max-bytes"))
	if least := inbox.MinMaxBytes + hook.LeadBytes(); request.MaxBytes < least {
		return cli.Usage(fmt.Sprintf("use %d or more: the first line is part of it", least), "--max-bytes is too small for a hook")
	}
	request.Program = env.MailCommand(h, request.MaxBytes-hook.LeadBytes())

	hook.Input = readHookInput(env, h, env.Begun.Add(limit.usable()))
	env.FilterPath(hook.StartFolder)
	if hook.Input.Event == host.EndEvent && (f.auto || h.HooksEnd(false)) {
		ctx, cancel := limit.withDeadline(cmd.Context(), env.Begun)
		defer cancel()
		// This hook does not set env.KeepLog: no mail is lost if the host kills it during a checkpoint.
		return ignoreMigration(env.WithInbox(cmd.Context(), func(in *app.Internal) error { return env.Sessions().End(ctx, in, &hook) }))
	}
	if in := hook.Input; in.Event != "" && in.Event == h.Sessions.DialogEvent {
		ctx, cancel := limit.withDeadline(cmd.Context(), env.Begun)
		defer cancel()
		return env.Sessions().Turns.RecordDialog(ctx, hook.ForTurns())
	}

	event, why, ok := h.EventFor(hook.Input, f.event, f.subagents)
	if !ok {
		return skipPull(cmd.Context(), env, &hook, limit, why)
	}
	if event.MayBeSubagent && !f.subagents {
		hook.Input.TakesNoText = true
	}

	if mayBeginTurnOrSession(h, event, hook.Input) {
		env.PutOnShellPath(h)
	}
	_, err = withTimeLimit(env, cmd, limit, func(ctx context.Context, in *app.Internal) (app.Pulled, error) {
		settings, _, _ := env.Configuration() // the inbox was opened with it
		hook.NotifiedName = settings.Notify.As
		pulled, err := env.Sessions().Deliver(ctx, in, session.PullHook{
			Hook: hook, Event: event, Pull: request, Plugin: f.plugin, Servers: settings.Watch.Hosts, Out: env.Out, Note: env.Note,
			NoLastWords: settings.NoLastWords,
		})
		tellOfSlowItems(ctx, env, in, pulled, request) // even after an error, since a slow item may have caused it
		return pulled, err
	})
	return err
}

// skipPull ends a hook whose event delivers no mail. why is the reason, or empty if that is as it should be.
func skipPull(ctx context.Context, env *cli.Env, hook *session.Hook, limit timeLimit, why string) error {
	if why == "" && hook.Input.Subagent {
		ctx, cancel := limit.withDeadline(ctx, env.Begun)
		defer cancel()
		env.KeepLog = true
		hook.Inbox = env.WithInbox
		return ignoreMigration(env.Sessions().RecordSubagentWork(ctx, hook))
	}
	if why == "" {
		return nil
	}

	if err := limit.checkExpired(env.Begun); err != nil {
		return err // the time limit may have cut standard input short
	}
	env.Note("nothing was pulled: %s", why)
	return nil
}

// ignoreMigration returns err, unless it says that the database awaits its migration. Only the hooks that deliver mail
// deal with that (HOOK-10).
func ignoreMigration(err error) error {
	if session.AwaitsMigration(err) {
		return nil
	}
	return err
}

func mayBeginTurnOrSession(h host.Host, event host.Event, in host.Input) bool {
	beginsTurn := in.Typed || in.Notice
	mayBeginSession := event.Name == h.Sessions.StartEvent || h.Sessions.StartEvent == "" && in.Conversation != ""
	return beginsTurn || mayBeginSession
}

// defaultHookLimit returns the time limit of a hook that was given none. It is longer for a server.
func defaultHookLimit(env *cli.Env) timeLimit {
	limit := timeLimit{isSet: true, length: hookTime, source: "--hook"}
	if _, database, _ := env.Configuration(); address.Is(database) {
		limit.length = serverHookTime
	}
	return limit
}

// recordFailure records the error of a hook or a waiter in the history, because hosts hide such
// errors or show them only briefly (LOG-1). part is "hook" or "waiter".
func recordFailure(env *cli.Env, hook *session.Hook, part string, err error) {
	if _, isFailure := errors.AsType[*domain.Error](err); isFailure { // others only set the exit code
		env.Sessions().RecordHookError(hook, part, err)
	}
}

// hookBudget returns the most bytes that a hook may print. given is the value of --max-bytes, and
// set says whether that flag was on the command line. If the host limits a hook's output, the
// host's limit is both the default and the maximum (HOOK-4).
func hookBudget(h host.Host, given int, set bool) int {
	if h.MaxBytes > 0 && (!set || given > h.MaxBytes) {
		return h.MaxBytes
	}
	return given
}

// readHookInput reads the host's description of the event, from a variable or from standard input.
// It waits no longer than until (HOOK-1).
func readHookInput(env *cli.Env, h host.Host, until time.Time) host.Input {
	switch {
	case h.EventVariable != "":
		return host.Input{Event: env.Getenv(h.EventVariable)}
	case !h.Stdin || cli.IsTerminal(env.Stdin):
		return host.Input{}
	}
	if soon := time.Now().Add(hookInputTime); soon.Before(until) {
		until = soon
	}
	return host.Read(&boundedInput{file: env.Stdin, until: until})
}

// boundedInput is a reader that fails once its deadline has passed. It needs no goroutine.
type boundedInput struct {
	file  *os.File
	until time.Time
}

// Read implements [io.Reader].
func (b *boundedInput) Read(p []byte) (int, error) {
	if err := stdio.WaitInput(b.file, time.Until(b.until)); err != nil {
		return 0, err
	}
	return b.file.Read(p)
}

package outboxcmd

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

type runFlags struct {
	delivers              []string
	workers, drain, level string
	metrics               string // address
	once                  bool
}

func run(env *cli.Env) *cobra.Command {
	var flags runFlags
	cmd := &cobra.Command{
		Use:   "run [--deliver [GLOB=]SPEC]...",
		Short: "Run the worker that delivers prompts",
		Long: `Run the outbox worker, which delivers prompts until it is interrupted.

Each route has a SPEC that identifies the receiver: mail:, exec:PROGRAM, an
http:// or https:// URL, opencode:URL or inbox:QUEUE. mail: sends each prompt as
a message to the agent whose name matches the prompt's session. Add GLOB to
limit a route to matching workspaces.

PROGRAM runs without a shell, and shell syntax is rejected, so write a script if
you need pipes or variables. Arguments are split on spaces. You can group them
with double quotes only on Windows.

The first matching route is used, and prompts that match no route wait. Routes
from --deliver take precedence over those in the configuration. They have no
verifier, ledger or order setting, so the worker warns you if they override a
route that does. To give each prompt its own turn in opencode, configure a route
with "order: turns".

The worker logs to standard error. It prints readable notes on a terminal, and
key=value lines otherwise.

When output is piped, --once prints four counts. "sent" and "verified" are the
numbers of sends and verifications, including failed ones. "delivered" is the
number of prompts known to have arrived, and "recovered" is the number of
interrupted sends taken over from dead workers.

On SIGTERM or SIGINT, the worker stops starting sends, waits up to --drain for
those in progress, and then cancels them. The outcome of a canceled send is
unknown unless the receiver has already responded with a 2xx status. A second
signal cancels the sends immediately. It is ignored if it arrives within 250 ms
of the first, because programs such as timeout send each signal twice.`,
		Example: `  tundish outbox run
  tundish outbox run --deliver mail:
  tundish outbox run --deliver exec:/usr/local/bin/to-agent
  tundish outbox run --deliver 'web-*=https://agents.example.com/prompts' --deliver inbox:prompts
  tundish outbox run --once`,
		Args:              cli.Operands(),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, _ []string) error { return flags.run(cmd, env) },
	}

	cmd.Flags().StringArrayVar(&flags.delivers, "deliver", nil, "add a route, `[GLOB=]SPEC`, that sends prompts to SPEC, optionally only for workspaces that match GLOB; repeatable")
	cmd.Flags().StringVar(&flags.workers, "workers", "", "run at most `N` sends and verifications at once (1 to 256); calls stop counting toward the limit after 2s")
	cmd.Flags().StringVar(&flags.drain, "drain", "", "at shutdown, wait up to this `DURATION` for running sends, such as 500ms or 2m")
	cmd.Flags().StringVar(&flags.level, "log-level", "info", "log this `LEVEL` and above: debug, info, warn or error")
	cmd.Flags().StringVar(&flags.metrics, "metrics", "", "serve Prometheus metrics on this loopback `ADDRESS`; see tundish docs monitoring")
	cmd.Flags().BoolVar(&flags.once, "once", false, "try the next due prompt of each session, print counts and exit")
	env.AddJSON(cmd)
	err := cmd.RegisterFlagCompletionFunc("log-level", cobra.FixedCompletions([]cobra.Completion{"debug", "info", "warn", "error"}, cobra.ShellCompDirectiveNoFileComp))
	if err != nil {
		panic(err) // it is defined above
	}
	return cmd
}

// run starts the worker that the flags describe.
func (f runFlags) run(cmd *cobra.Command, env *cli.Env) error {
	options, err := f.options(cmd, env)
	if err != nil {
		return err
	}
	if env.JSON && !f.once {
		return cli.Usage("add --once, or read tundish outbox status --json", "--json was given without --once")
	}
	if f.once && f.metrics != "" {
		return cli.Usage("leave one of them out", "--metrics was given with --once")
	}

	return withReceivers(cmd.Context(), env, options, func(box openedOutbox, _ []outbox.Route) error {
		if f.once {
			_ = env.NoteAbsent(cmd.Context()) // the round reports a server that cannot be reached
		}
		return withMetrics(cmd.Context(), env, box.Service, f.metrics, func() error {
			return runOutbox(cmd.Context(), env, box.Service, f.once)
		})
	})
}

// options validates the flags, and converts them to a worker's options.
func (f runFlags) options(cmd *cobra.Command, env *cli.Env) (o workerOptions, err error) {
	o = workerOptions{delivers: f.delivers, needsRoute: true}
	if cmd.Flags().Changed("workers") {
		n, err := cli.Number("workers", f.workers, 1)
		if err != nil {
			return o, err
		}
		if n > rules.MaxInFlight {
			return o, cli.Usage("use 1 to "+strconv.Itoa(rules.MaxInFlight), "--workers %d is too large", n)
		}
		o.workers = int(n)
	}

	if cmd.Flags().Changed("drain") {
		if o.drain, err = cli.DurationFlag("drain", f.drain); err != nil {
			return o, err
		}
	}

	var level slog.Level
	switch f.level {
	case "debug", "info", "warn", "error":
		err = level.UnmarshalText([]byte(f.level))
	default:
		err = cli.Usage("use debug, info, warn or error", "--log-level %q is unknown", f.level)
	}
	o.log = env.Logger(level, !f.once)
	return o, err
}

// runOutbox delivers prompts until a signal arrives. If once is set, it only handles the prompts
// that are due now, and prints the counts.
func runOutbox(ctx context.Context, env *cli.Env, service *outbox.Service, once bool) error {
	if _, err := service.Status(ctx); err != nil {
		return err // a worker that cannot read the database must not start
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer stopOnSignals(env, service, cancel)()
	if once {
		done, err := service.RunOnce(ctx, nil) // the user must learn what was sent before an error
		printAnswer(env, describeRound(done), done, "sent %d verified %d delivered %d recovered %d\n", done.Sent, done.Verified, done.Delivered, done.Recovered)
		noteUnconfirmed(env, done)
		return err
	}
	env.Note("the outbox worker is ready")
	err := service.Run(ctx, nil, 0)
	env.Note("the outbox worker has ended")
	return err
}

// describeRound puts the counts of a round into words.
func describeRound(done outbox.Round) string {
	if done == (outbox.Round{}) {
		return "no prompt was due for this worker"
	}
	text := fmt.Sprintf("delivered %s, after %s and %s",
		countPrompts(done.Delivered), humanize.Count(int64(done.Sent), "send"), humanize.Count(int64(done.Verified), "verification"))
	if done.Recovered > 0 {
		text += "; took over " + humanize.Count(int64(done.Recovered), "interrupted send")
	}
	return text
}

// noteUnconfirmed says how many prompts of a round were tried without a confirmed delivery, because a
// reader could take the count "sent" for a success. A prompt whose outcome is unknown may still have
// arrived. A round sends or verifies each prompt at most once (OUT-16.4).
func noteUnconfirmed(env *cli.Env, done outbox.Round) {
	unconfirmed := int64(done.Sent + done.Verified - done.Delivered)
	if unconfirmed == 0 || env.JSON {
		return
	}
	_ = env.Flush() // so that the note follows the counts; the command's last flush reports an error
	env.Note("%s tried without a confirmed delivery; %s says why", humanize.Count(unconfirmed, "prompt"), env.CommandLine("outbox", "list"))
}

// duplicateSignalWindow is the time after the first signal in which a second one is ignored.
// Wrappers such as timeout send each signal twice: to their child, and then to its whole group.
const duplicateSignalWindow = 250 * time.Millisecond

// stopOnSignals handles the signals that end the worker, until stop is called. At the first signal
// it calls cancel, so that the worker starts no new sends and waits for the running ones. At the
// second signal it cancels the running sends.
func stopOnSignals(env *cli.Env, service *outbox.Service, cancel context.CancelFunc) (stop func()) {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, cli.EndSignals()...)

	stopped := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		var firstAt time.Duration
		for first := true; ; first = false {
			select {
			case <-stopped:
				return
			case <-signals:
			}

			switch {
			case first:
				firstAt = env.Clock.Elapsed()
				env.Note("the outbox worker starts no more sends and waits for the running ones; a second signal cancels them")
				cancel()
			case env.Clock.Elapsed()-firstAt >= duplicateSignalWindow:
				env.Note("the outbox worker cancels its sends")
				service.CancelSends()
			}
		}
	})

	return func() {
		signal.Stop(signals)
		close(stopped)
		wg.Wait()
	}
}

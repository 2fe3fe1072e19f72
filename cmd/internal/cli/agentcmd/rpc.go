package agentcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
)

// RPC returns the command tundish rpc.
func RPC(env *cli.Env) *cobra.Command {
	var as string
	cmd := &cobra.Command{
		Use:   "rpc [--as WHO]",
		Short: "Serve the inbox to a program in any language (JSON-RPC)",
		Long: `Serve the inbox to a program in any language. The program starts this command once and
writes JSON-RPC 2.0 requests to its standard input, one per line. Each response is a line
on standard output.

The methods are publish, publish_many, subscribe, send, reply, pull, ack, nack, extend,
consume, finish, job, cancel, dead_letters, unpark, set_paused, list_scheduled,
unschedule, lookup, agents and version.

Parameters are named after the flags: as, subscription, key, dedupe, delay. publish,
pull, ack, nack and extend return what the commands print with --json, as an array if it
can be several lines. send and reply return the id. An error has code and, if somebody
else has the item, owner and until in its data. Warnings are in "notes", in the result
or in its rows.

pull returns one item, or up to "limit", each with its payload. With "wait", it waits for
that many seconds without blocking other calls. Items are delivered once the response is
written. The command stops at the end of standard input, or at SIGTERM or SIGINT.

A leased item has "attempt". Pass it to nack and extend if workers share a name.
publish_many takes "queue" and up to 10000 "items", each with the other parameters of
publish. It stores all or none. To repeat a large batch safely, give it one "dedupe" of
its own; its items then take no dedupe, delay or at. subscribe takes "name" and the
rules. lookup takes "workspace", "session" and "client_id", and returns the "state" of
that outbox prompt.

consume takes "subscription", and optionally as, queue, filter, lease, max_attempts,
order_by_key, workers, backoff, drain, timeout and delete_after; see tundish docs
workers. It sends the notification "handle" for each item, and renews the lease
until you call finish with its "job". With "error", the item is retried; otherwise it is
acked. The notification "abort" asks you to finish a job early. To stop, send
notifications/cancelled with the call's id as "requestId". After that, or after a
signal, consume waits for the open jobs. finish may be a notification, without an id.
finish also takes "park": true, or a duration as "retry_after". dead_letters takes
"subscription" and "limit"; unpark takes "subscription", and "ids" or "all". job takes
"id", or "queue" and "key", and returns the item with its "states". cancel takes "queue"
and "key", deletes the jobs that have yet to run, and returns "cancelled" and "too_late".
set_paused takes "subscription" and "paused", and acts like tundish pause --subscription.

WHO is the subscriber or sender of calls without "as". Without --as, that is
TUNDISH_AS, the session of the agent that runs the program, or else your login name.
For consume it is "worker".`,
		Example: `  echo '{"jsonrpc":"2.0","id":1,"method":"publish",
    "params":{"queue":"ci","payload":{"ok":false}}}' | tr -d '\n' | tundish rpc`,
		Args: cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("as") {
				if err := inbox.CheckSubscriber(as); err != nil {
					return err
				}
			}
			deps := netprogram.ServerDeps{Subscriber: as, Person: cli.Person("")}
			return serve(cmd.Context(), env, service.Library, deps, "JSON-RPC requests, one a line", env.Net.ServeMethods)
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "the default subscriber `WHO`, for calls without \"as\"")
	return cmd
}

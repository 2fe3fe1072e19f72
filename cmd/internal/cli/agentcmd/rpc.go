package agentcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
)

const rpcHelp = `Serve the inbox to a program written in any language. The program starts this
command once and writes JSON-RPC 2.0 requests to its standard input, one per
line. Each response is one line on standard output. The command stops when
standard input is closed, or on SIGTERM or SIGINT.

The methods are publish, publish_many, subscribe, send, reply, pull, ack, nack,
extend, consume, finish, job, cancel, dead_letters, unpark, set_paused,
list_scheduled, unschedule, lookup, agents and version.

Parameters are named after the corresponding flags, such as "as",
"subscription", "key", "dedupe" and "delay". publish, pull, ack, nack and extend
return what the matching command prints with --json, as an array if the command
can print several lines. send and reply return the id. An error's data contains
"code" and, if another subscriber holds the item, "owner" and "until". Warnings
are returned in "notes", either in the result or in its rows.

pull returns one item, or up to "limit" items, each with its payload. With
"wait", it waits up to that many seconds without blocking other calls. Items are
marked delivered once the response has been written. A leased item includes
"attempt", which you should pass to nack and extend if several workers share a
name.

publish_many takes "queue" and up to 10000 "items", each of which accepts the
other parameters of publish. It stores either all the items or none. To make a
large batch safe to retry, set a single "dedupe" for the whole batch. Its items
then can't have their own "dedupe", "delay" or "at".

consume takes "subscription" and, optionally, "as", "queue", "filter", "lease",
"max_attempts", "order_by_key", "workers", "backoff", "drain", "timeout" and
"delete_after" (see "tundish docs workers"). It sends a "handle" notification
for each item, and renews the lease until you call finish with that
notification's "job". An "abort" notification asks you to finish a job early. To
stop consuming, send notifications/cancelled with the call's id as "requestId".
After that, or after a signal, consume waits for the open jobs to finish.

finish acks the item or, if you pass "error", retries it. It also accepts
"park": true, or a duration in "retry_after". You can send finish as a
notification, without an id.

These methods take the following parameters:

    subscribe     "name" and the subscription's settings
    dead_letters  "subscription" and "limit"
    unpark        "subscription", and either "ids" or "all"
    set_paused    "subscription" and "paused"
    job           either "id", or "queue" and "key"
    cancel        "queue" and "key"
    lookup        "workspace", "session" and "client_id"

set_paused is equivalent to "tundish pause --subscription". job returns the item
with its "states". cancel deletes the jobs that haven't run yet, and returns
"cancelled" and "too_late". lookup returns the "state" of an outbox prompt.

WHO is the subscriber or sender for calls that omit "as". It defaults to
TUNDISH_AS, then the session of the agent that runs the program, then your login
name. For consume, the default is "worker".`

// RPC returns the command tundish rpc.
func RPC(env *cli.Env) *cobra.Command {
	var as string
	cmd := &cobra.Command{
		Use:   "rpc [--as WHO]",
		Short: "Serve the inbox to a program in any language (JSON-RPC)",
		Long:  rpcHelp,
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

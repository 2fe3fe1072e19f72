package agentcmd

import (
	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/netprogram"
)

// RPC is tundish rpc.
func RPC(env *cli.Env) *cobra.Command {
	var as string
	cmd := &cobra.Command{
		Use:   "rpc [--as WHO]",
		Short: "Serve the inbox to a program in any language (JSON-RPC)",
		Long: `Serve the inbox to a program in any language. The program starts this command once and
writes JSON-RPC 2.0 requests to its standard input, one a line. Each answer is a line
on standard output.

The methods are publish, send, reply, pull, ack, nack, extend, agents and version.
Parameters are named as the flags are: as, subscription, key, dedupe, delay. publish,
pull, ack, nack and extend return what the commands print with --json, as an array if it
can be several lines. send and reply return the id. An error has code and, if somebody
else has the item, owner and until in its data.

pull gives 1 item, or up to "limit", each with its payload. With "wait", it waits for
so many seconds, and other calls go on. Items count as delivered after the answer was
written. The command stops at the end of standard input, or at SIGTERM or SIGINT.

WHO is the subscriber or sender of calls without "as". Without --as, that is
TUNDISH_AS, the session of the agent that runs the program, or else your login name.`,
		Example: `  echo '{"jsonrpc":"2.0","id":1,"method":"publish",
    "params":{"queue":"ci","payload":{"ok":false}}}' | tr -d '\n' | tundish rpc`,
		Args: cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("as") {
				if err := inbox.CheckSubscriber(as); err != nil {
					return err
				}
			}
			return serve(cmd.Context(), env, netprogram.ServerDeps{Subscriber: as, Person: cli.Person("")}, "JSON-RPC requests, one a line", env.Net.ServeMethods)
		},
	}
	cmd.Flags().StringVar(&as, "as", "", "the subscriber `WHO` of calls that name none")
	return cmd
}

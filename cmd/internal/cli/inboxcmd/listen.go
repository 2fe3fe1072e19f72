package inboxcmd

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Listen returns the command tundish listen.
func Listen(env *cli.Env) *cobra.Command {
	var address string
	cmd := &cobra.Command{
		Use:   "listen [--listen ADDRESS]",
		Short: "Receive webhooks from GitHub, GitLab, Slack and others",
		Long: `Receive webhooks from GitHub, GitLab, Slack and other services, and publish each
event as an item. The command runs until it is interrupted. Events that are sent
while it isn't running are lost unless the sender retries.

List each sender and its secret in the configuration:

  listen:
    github: {secret_file: github.secret}

The supported senders are github, gitlab, slack and json, which is for your own
programs. Events go to a queue named after the sender unless you set "queue".
The server listens only on loopback addresses, so use a tunnel or
"gh webhook forward" to reach it. See "tundish docs webhooks".`,
		Example: `  tundish listen
  tundish listen --listen 127.0.0.1:9000`,
		Args: cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			settings, _, err := env.Configuration()
			if err != nil {
				return err
			}
			deps := netprogram.ListenDeps{Address: address, Hosts: settings.Listen.Hosts, Now: env.Clock.Now, Note: env.Note}
			if deps.Webhooks, err = readWebhooks(settings.Listen); err != nil {
				return err
			}
			ctx, stop := cli.UntilSignal(cmd.Context())
			defer stop()
			return env.WithService(cmd.Context(), service.Server, func(s *service.Service) error {
				deps.Publish = s.Publish
				deps.Ready = func(address string) {
					printListenInstructions(env, settings.Listen, deps.Webhooks, "http://"+address)
					for _, hook := range deps.Webhooks {
						env.Notes(s.QueueNameNotes(ctx, hook.Queue))
					}
				}
				return env.Net.Listen(ctx, deps)
			})
		},
	}
	cmd.Flags().StringVar(&address, "listen", "127.0.0.1:7718", "listen on this loopback `ADDRESS` and port")
	return cmd
}

// readWebhooks returns the configured webhooks with their secrets. It fails if there are none.
func readWebhooks(settings config.Listen) (all []netprogram.Webhook, err error) {
	for _, hook := range settings.Webhooks {
		secret, err := hook.Secret()
		if err != nil {
			return nil, err
		}
		all = append(all, netprogram.Webhook{Sender: hook.Sender, Queue: hook.Queue, Secret: secret})
	}
	if len(all) == 0 {
		return nil, cli.Usage(`add one, such as listen: {github: {secret_file: PATH}}; see tundish docs webhooks`, "the configuration names no sender of webhooks")
	}
	return all, nil
}

// githubEvents are the events that the recipes read.
const githubEvents = "workflow_run,check_run,status,push,pull_request,pull_request_review,pull_request_review_comment,issue_comment"

// printListenInstructions prints the server's address, and for each sender a command that sends
// events to it (HOOK-IN-5). withSecrets is the result of readWebhooks.
func printListenInstructions(env *cli.Env, settings config.Listen, withSecrets []netprogram.Webhook, server string) {
	env.Print("Webhooks become items until you stop this command. Events that are sent while it is stopped are lost.\n")
	for i, hook := range settings.Webhooks {
		path, err := syspath.Abs(hook.SecretFile) // another terminal may be in another folder
		if err != nil {
			path = hook.SecretFile
		}
		at, secret := server+"/"+hook.Sender, shellSecret(path, withSecrets[i].Secret)

		env.Print("\n%s goes to the queue %s. ", hook.Sender, hook.Queue)
		switch hook.Sender {
		case "github": // sleep 60 limits the restarts to one a minute if GitHub refuses gh
			env.Print("Run this in another terminal:\n  while sleep 1; do sleep 60 | gh webhook forward --repo OWNER/REPO --events %s --url %s --secret \"%s\"; done\n", githubEvents, at, secret)
		case "json":
			env.Print("To try it:\n  curl -d '{\"ok\":true}' -H 'Content-Type: application/json' -H \"Authorization: Bearer %s\" %s\n", secret, at)
		default:
			env.Print("Let a tunnel lead to\n  %s\n", at)
		}
		if hook.Sender == "gitlab" {
			env.Print("GitLab.com disables a webhook that keeps failing. After a break, send a test event from its settings.\n")
		}
	}

	_ = env.Flush() // the server works even if nobody reads this
}

// shellSecret returns a shell expression that reads the secret from its file. If the file has extra
// bytes, such as a byte order mark or a carriage return, the expression filters them out.
func shellSecret(path, secret string) string {
	info, err := os.Stat(path)
	hasExtraBytes := err == nil && info.Size() > int64(len(secret+"\n"))
	survivesFilter := domain.Plain(secret) && !strings.Contains(secret, " ")
	if hasExtraBytes && survivesFilter {
		return "$(LC_ALL=C tr -cd '[:graph:]' <" + shell.Quote(path) + ")"
	}
	return "$(cat " + shell.Quote(path) + ")"
}

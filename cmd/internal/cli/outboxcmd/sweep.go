package outboxcmd

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

func sweep(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sweep WORKSPACE",
		Short: "Resume delivery after a receiver comes back online",
		Long: `Tell the outbox that a workspace's receiver is back online. Prompts that are
waiting for a retry because the receiver was unavailable become due immediately.
If it's still unavailable, that early try doesn't count against their limit.

The command also rechecks the prompts that the worker gave up on. If the route
has a ledger, which looks up sends in the receiver's records, the command
queries it. A running worker then verifies the prompts that may have arrived.
To resend prompts that definitely failed, run
"tundish outbox retry --all WORKSPACE".

A sweep can resend a prompt of any age, so dismiss outdated prompts first. A
prompt can be resent if its route is idempotent, if the verifier reports it as
absent, or if the receiver was unavailable and its ledger has no record of the
prompt.

If the configuration has no route for the workspace, as when a service defines
its routes in Go, no ledger is queried, but the worker still verifies the
prompts. The command reports on standard error how many ledger queries failed,
or that no ledger or verifier is available.`,
		Example:           "  tundish outbox sweep web",
		Args:              cli.Operands("WORKSPACE"),
		ValidArgsFunction: completeEntries(env, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := domain.CheckLabel("workspace", args[0]); err != nil {
				return err
			}
			return withReceivers(cmd.Context(), env, workerOptions{}, func(box openedOutbox, all []outbox.Route) error {
				if err := env.NoteAbsent(cmd.Context()); err != nil {
					return err
				}
				noteUnknownWorkspace(cmd.Context(), env, box, args[0])
				done, err := box.SweepWorkspace(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				sentence := fmt.Sprintf("%s had arrived after all, and %d will be checked or sent again", countPrompts(done.Completed), done.Rearmed)
				printAnswer(env, sentence, sweptJSON{args[0], done.Rearmed, done.Completed, done.Indeterminate}, "rearmed %d completed %d\n", done.Rearmed, done.Completed)
				if n := done.Indeterminate; n > 0 {
					env.Note("the ledger could not be asked about %s, so nothing changed there", humanize.Count(int64(n), "prompt"))
				}
				noteWhatWasNotAsked(env, all, args[0])
				return nil
			})
		},
	}
	env.AddJSON(cmd)
	return cmd
}

type sweptJSON struct {
	Workspace     string `json:"workspace"`
	Rearmed       int    `json:"rearmed"`
	Completed     int    `json:"completed"`
	Indeterminate int    `json:"indeterminate"`
}

// noteWhatWasNotAsked prints a note if a workspace has no route, or if its route has nobody to ask.
func noteWhatWasNotAsked(env *cli.Env, all []outbox.Route, workspace string) {
	const remedy = "use tundish outbox retry or dismiss for the prompts that stay in error"
	at := slices.IndexFunc(all, func(r outbox.Route) bool { return r.Matches(workspace) })
	switch {
	case at < 0:
		env.Note("workspace %q has no route in the configuration, so no ledger was asked; %s", workspace, remedy)
	case all[at].Ledger == nil && all[at].Verifier == nil && !all[at].Idempotent:
		env.Note("the route of workspace %q has no ledger and no verifier, so no prompt in error was rechecked; %s", workspace, remedy)
	}
}

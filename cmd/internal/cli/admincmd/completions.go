package admincmd

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

// Completions returns the hidden command tundish gen-completions.
func Completions(*cli.Env) *cobra.Command {
	return cli.ReadOnly(&cobra.Command{
		Use:    "gen-completions SHELL",
		Short:  "Print the completions for a shell: bash, zsh, fish or powershell",
		Hidden: true,
		Args:   cli.Operands("SHELL"),

		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return []cobra.Completion{"bash", "zsh", "fish", "powershell"}, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			switch strings.ToLower(args[0]) {
			case "bash":
				return root.GenBashCompletionV2(cmd.OutOrStdout(), true)
			case "zsh":
				return root.GenZshCompletion(cmd.OutOrStdout())
			case "fish":
				return root.GenFishCompletion(cmd.OutOrStdout(), true)
			case "powershell":
				return root.GenPowerShellCompletionWithDesc(cmd.OutOrStdout())
			}
			return cli.Usage("use bash, zsh, fish or powershell", "there are no completions for %q", domain.Shorten(args[0]))
		},
	})
}

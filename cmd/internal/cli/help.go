package cli

import (
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/docs/guides"
)

func (env *Env) helpCommand() *cobra.Command {
	return ReadOnly(&cobra.Command{
		Use:   "help [COMMAND [SUBCOMMAND]]",
		Short: "Print the help of a command",
		Args:  Operands("[COMMAND]", "[SUBCOMMAND]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			named := cmd.Root()
			for _, word := range args {
				children := named.Commands()
				at := slices.IndexFunc(children, func(child *cobra.Command) bool { return child.Name() == word })
				if at < 0 && !named.HasParent() && isGuide(word) {
					return Usage("to read the guide of that name, run tundish docs "+word, "there is no command %q", word)
				}
				if at < 0 {
					return env.unknownCommand(named, word)
				}
				named = children[at]
			}

			named.InitDefaultHelpFlag()
			return named.Help()
		},
	})
}

func isGuide(topic string) bool {
	_, err := fs.Stat(guides.Pages, topic+".md")
	return err == nil || SectionTopics()[topic] != ""
}

// SectionTopics maps each topic that is a section of a guide to that guide.
func SectionTopics() map[string]string {
	return map[string]string{
		"claude-code": "hosts", "codex": "hosts", "gemini": "hosts", "opencode": "hosts", "pi": "hosts", "mcp": "hosts",
		"gaff": "others", "notifications": "web",
	}
}

// rejectHelpForUnknownCommand makes an unknown command an error even with --help. cobra's help
// function cannot return an error, so the error is stored in env.helpErr. Any other help is wrapped.
func (env *Env) rejectHelpForUnknownCommand(root *cobra.Command) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if words := cmd.Flags().Args(); cmd.HasSubCommands() && len(words) > 0 {
			env.helpErr = env.unknownCommand(cmd, words[0])
			return
		}
		var text strings.Builder
		cmd.SetOut(&text)
		help(cmd, args)
		env.PrintProse(text.String())
	})
}

// printUsage prints the part of a command's help that follows the description.
func printUsage(cmd *cobra.Command) error {
	var b strings.Builder
	fmt.Fprintf(&b, "Usage:\n  %s\n", cmd.UseLine())
	if cmd.Example != "" {
		fmt.Fprintf(&b, "\nExamples:\n%s\n", cmd.Example)
	}

	if cmd.HasAvailableSubCommands() {
		if len(cmd.Groups()) == 0 {
			writeCommands(&b, "Commands", cmd, "")
		}
		for _, group := range cmd.Groups() {
			writeCommands(&b, group.Title, cmd, group.ID)
		}
	}

	writeFlags(&b, "Flags", cmd.LocalFlags())
	writeFlags(&b, "Global flags", cmd.InheritedFlags())
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "\nRun %s COMMAND --help for details.\n", cmd.CommandPath())
	}

	_, err := io.WriteString(cmd.OutOrStderr(), b.String())
	return err
}

// writeCommands writes the commands of a group.
func writeCommands(b *strings.Builder, title string, cmd *cobra.Command, group string) {
	fmt.Fprintf(b, "\n%s:\n", title)
	for _, child := range cmd.Commands() {
		if child.GroupID == group && child.IsAvailableCommand() {
			fmt.Fprintf(b, "  %-*s %s\n", child.NamePadding(), child.Name(), child.Short)
		}
	}
}

// writeFlags writes a table of flags, without the quotation marks that pflag puts around defaults.
func writeFlags(b *strings.Builder, title string, flags *pflag.FlagSet) {
	if flags.HasAvailableFlags() {
		bare := strings.NewReplacer(`(default "`, "(default ", "\")\n", ")\n")
		fmt.Fprintf(b, "\n%s:\n%s", title, bare.Replace(withPlainSwitches(flags).FlagUsages()))
	}
}

// withPlainSwitches returns a copy of flags in which pflag does not show switches as --name[=true|false].
func withPlainSwitches(flags *pflag.FlagSet) *pflag.FlagSet {
	plain := pflag.NewFlagSet("", pflag.ContinueOnError)
	plain.SortFlags = flags.SortFlags
	flags.VisitAll(func(flag *pflag.Flag) {
		shown := *flag
		if flag.Value.Type() == "bool" {
			shown.Value = struct{ pflag.Value }{flag.Value} // hides the method IsBoolFlag
		}
		plain.AddFlag(&shown)
	})
	return plain
}

package admincmd

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

// Reference returns the hidden command tundish gen-reference.
func Reference(*cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:    "gen-reference FILE",
		Short:  "Write the reference of all commands as Markdown",
		Hidden: true,
		Args:   cli.Operands("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := os.WriteFile(args[0], []byte(reference(cmd.Root())), 0o644); err != nil {
				return &domain.Error{Code: domain.IO, Text: "the reference cannot be written", Err: err}
			}
			return nil
		},
	}
}

// reference returns the help of all commands, and the fields of their JSON output, as one Markdown page.
func reference(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString("# Commands\n\n`make docs` generates this page from the commands' built-in help, so make any changes there.\n")
	b.WriteString("`tundish COMMAND --help` prints the same text, and `tundish gen-man DIR` writes it as man pages.\n\n")
	pages := helpPages(root)
	for _, page := range pages[1:] {
		title := page.CommandPath()
		fmt.Fprintf(&b, "- [%s](#%s) %s\n", title, strings.ReplaceAll(title, " ", "-"), page.Short)
	}
	b.WriteString("- [Fields of the JSON output](#fields-of-the-json-output)\n")
	for _, page := range pages {
		referencePage(&b, page)
	}
	b.WriteString(strings.ReplaceAll("\n"+jsonFields, "\n#", "\n##")) // its headings move down one level
	return b.String()
}

func referencePage(b *strings.Builder, cmd *cobra.Command) {
	cmd.InitDefaultHelpFlag()
	text := cmd.Long
	if text == "" {
		text = cmd.Short + "."
	}
	fmt.Fprintf(b, "\n## %s\n\n```text\n%s\n```\n\n%s\n", cmd.CommandPath(), cmd.UseLine(), text)

	if cmd.Example != "" {
		lines := strings.Split(cmd.Example, "\n")
		for i, line := range lines {
			lines[i] = strings.TrimPrefix(line, "  ")
		}
		fmt.Fprintf(b, "\n```text\n%s\n```\n", strings.Join(lines, "\n"))
	}

	if cmd.HasParent() {
		referenceFlags(b, "flag", cmd.NonInheritedFlags())
		return
	}
	referenceFlags(b, "global flag", cmd.PersistentFlags())
}

func referenceFlags(b *strings.Builder, title string, flags *pflag.FlagSet) {
	rows := ""
	cell := strings.NewReplacer("|", `\|`, "\n", " ")
	flags.VisitAll(func(flag *pflag.Flag) {
		if flag.Hidden || flag.Name == "help" {
			return
		}
		name, text := flagHelp(flag)
		name = "`" + name + "`"
		if flag.Shorthand != "" {
			name = "`-" + flag.Shorthand + "`, " + name
		}
		rows += fmt.Sprintf("| %s | %s |\n", cell.Replace(name), cell.Replace(text))
	})
	if rows != "" {
		fmt.Fprintf(b, "\n| %s | |\n| --- | --- |\n%s", title, rows)
	}
}

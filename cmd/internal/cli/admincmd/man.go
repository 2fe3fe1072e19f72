package admincmd

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Man returns the hidden command tundish gen-man.
func Man(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:    "gen-man DIR",
		Short:  "Write the man pages into a directory",
		Hidden: true,
		Args:   cli.Operands("DIR"),
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			pages := helpPages(root)
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return &domain.Error{Code: domain.IO, Text: "the man pages cannot be written", Err: err}
			}
			for _, page := range pages {
				path := syspath.Join(args[0], manName(page)+".1")
				if err := os.WriteFile(path, []byte(manPage(page, env.Version)), 0o644); err != nil {
					return &domain.Error{Code: domain.IO, Text: "the man pages cannot be written", Err: err}
				}
			}
			return nil
		},
	}
}

// helpPages returns a command and all visible commands below it.
func helpPages(cmd *cobra.Command) []*cobra.Command {
	pages := []*cobra.Command{cmd}
	for _, child := range cmd.Commands() {
		if child.IsAvailableCommand() && child.Name() != "help" {
			pages = append(pages, helpPages(child)...)
		}
	}
	return pages
}

func manName(cmd *cobra.Command) string { return strings.ReplaceAll(cmd.CommandPath(), " ", "-") }

// manPage returns a command's help as a man page. It writes roff directly, because linking a
// Markdown converter would slow every start of the program.
func manPage(cmd *cobra.Command, version string) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH %s 1 \"\" \"tundish %s\" \"tundish\"\n", strings.ToUpper(escapeRoff(manName(cmd))), version)
	fmt.Fprintf(&b, ".SH NAME\n%s \\- %s\n", escapeRoff(manName(cmd)), escapeRoff(cmd.Short))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n.B %s\n", escapeRoff(cmd.UseLine()))

	if cmd.Long != "" {
		b.WriteString(".SH DESCRIPTION\n")
		for i, paragraph := range strings.Split(cmd.Long, "\n\n") {
			if i > 0 {
				b.WriteString(".PP\n")
			}
			b.WriteString(escapeRoff(paragraph) + "\n")
		}
	}

	manFlags(&b, "OPTIONS", cmd.NonInheritedFlags())
	manFlags(&b, "GLOBAL OPTIONS", cmd.InheritedFlags())
	if cmd.Example != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n.nf\n%s\n.fi\n", escapeRoff(cmd.Example))
	}

	b.WriteString(`.SH EXIT STATUS
0: success. 1: an error. 2: invalid usage, or something that does not exist.
3: another subscriber has the item, or a worker has the outbox entry.
4: the session's outbox is full.
`)
	manSeeAlso(&b, cmd)
	return b.String()
}

func manFlags(b *strings.Builder, title string, flags *pflag.FlagSet) {
	if !flags.HasAvailableFlags() {
		return
	}
	fmt.Fprintf(b, ".SH %s\n", title)
	flags.VisitAll(func(flag *pflag.Flag) {
		name, text := flagHelp(flag)
		if flag.Shorthand != "" {
			name = "-" + flag.Shorthand + ", " + name
		}
		fmt.Fprintf(b, ".TP\n.B %s\n%s\n", escapeRoff(name), escapeRoff(text))
	})
}

// flagHelp returns a flag's name with its placeholder, and its description with its default.
func flagHelp(flag *pflag.Flag) (name, text string) {
	value, text := pflag.UnquoteUsage(flag)
	if flag.DefValue != "" && flag.DefValue != "false" && flag.DefValue != "[]" {
		text += " (default " + flag.DefValue + ")"
	}
	return strings.TrimSpace("--" + flag.Name + " " + value), text
}

func manSeeAlso(b *strings.Builder, cmd *cobra.Command) {
	var others []string
	for _, other := range cmd.Root().Commands() {
		if other != cmd && other.IsAvailableCommand() && other.Name() != "help" {
			others = append(others, ".BR "+escapeRoff(manName(other))+" (1)")
		}
	}
	fmt.Fprintf(b, ".SH SEE ALSO\n%s\n", strings.Join(others, ",\n"))
}

// escapeRoff escapes the characters that are special in a man page.
func escapeRoff(text string) string {
	text = strings.ReplaceAll(text, `\`, `\e`)
	text = strings.ReplaceAll(text, "-", `\-`)
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, ".") || strings.HasPrefix(line, "'") {
			lines[i] = `\&` + line
		}
	}
	return strings.Join(lines, "\n")
}

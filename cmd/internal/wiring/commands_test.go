package wiring

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/cmd/internal/cli"
)

// tree builds the commands that a call needs: all of them for a word that is none.
func tree(args ...string) *cobra.Command {
	return cli.NewEnv(cli.Program{Args: args, Commands: commands()}).Root()
}

// each does something to all commands below one.
func each(cmd *cobra.Command, do func(*cobra.Command)) {
	for _, child := range cmd.Commands() {
		do(child)
		each(child, do)
	}
}

// guide reads a page that tundish docs prints.
func guide(t *testing.T, topic string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/guides/" + topic + ".md")
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// These commands change nothing, and may end without a word when their reader has left.
// Rules: CMD-4.7
func TestCommandsThatOnlyReadAreMarked(t *testing.T) {
	want := []string{
		"agents", "check", "docs", "doctor", "export", "gen-completions", "help", "list", "log", "outbox", "outbox list", "outbox show", "outbox status",
		"prime", "recipes", "show", "sources", "status", "subscriptions", "tundish", "version", "wait",
	}
	root := tree("nothing")
	root.InitDefaultHelpCmd() // which running it does
	var found []string
	look := func(cmd *cobra.Command) {
		if len(cmd.Annotations) > 0 {
			found = append(found, strings.TrimPrefix(cmd.CommandPath(), "tundish "))
		}
	}
	look(root)
	each(root, look)
	slices.Sort(found)
	if !slices.Equal(found, want) {
		t.Errorf("marked as reading are\n%q, want\n%q", found, want)
	}
}

// Every command has a short text and, unless it is for packagers, an example;
// and the one that is called is built alone.
func TestEveryCommandHasHelpAndIsBuiltAlone(t *testing.T) {
	all := tree("nothing")
	if n := len(all.Commands()); n < 30 {
		t.Fatalf("%d commands", n)
	}
	each(all, func(cmd *cobra.Command) {
		if cmd.Short == "" || cmd.Example == "" && !cmd.Hidden {
			t.Errorf("%s has no short text or no example", cmd.CommandPath())
		}
		if cmd.Hidden {
			return
		}
		words := strings.Fields(cmd.CommandPath())[1:]
		one := tree(append([]string{"--db", "x"}, words...)...)
		for _, word := range words {
			children := one.Commands()
			if len(children) != 1 || children[0].Name() != word {
				t.Fatalf("calling %s builds %d commands", cmd.CommandPath(), len(children))
			}
			one = children[0]
		}
	})
}

// --version builds no command, unless there is more to say.
func TestVersionFlagBuildsNoCommand(t *testing.T) {
	if n := len(tree("--db", "x", "--version").Commands()); n > 0 {
		t.Errorf("--version builds %d commands", n)
	}
	for _, call := range []string{"--version --help", "-h --version", "--db --version -- publsh"} {
		if len(tree(strings.Fields(call)...).Commands()) < 30 {
			t.Errorf("%s misses commands", call)
		}
	}
}

// The list names each command as the command names itself.
func TestCommandsAreListedUnderTheirOwnNames(t *testing.T) {
	var check func(all []cli.Command)
	check = func(all []cli.Command) {
		for _, c := range all {
			if name := c.New(cli.NewEnv(cli.Program{})).Name(); name != c.Name {
				t.Errorf("%s is listed as %s", name, c.Name)
			}
			check(c.Sub)
		}
	}
	for _, group := range commands() {
		check(group.Commands)
	}
}

// The reference names every flag of subscribe.
func TestReferenceNamesEveryFlagOfSubscribe(t *testing.T) {
	reference := guide(t, "configuration")
	tree("subscribe").Commands()[0].LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if !strings.Contains(reference, "--"+flag.Name) {
			t.Errorf("configuration does not name --%s", flag.Name)
		}
	})
}

// The guide to the outbox names every command of outbox with its flags and every key
// of the configuration, and is the same in the repository.
func TestOutboxGuideNamesEveryCommandAndKey(t *testing.T) {
	page := guide(t, "outbox")
	each(tree("outbox"), func(cmd *cobra.Command) {
		if !strings.Contains(page, "`"+strings.TrimPrefix(cmd.CommandPath(), "tundish ")) {
			t.Errorf("the guide does not name %s", cmd.Name())
		}
		cmd.Flags().VisitAll(func(flag *pflag.Flag) {
			if flag.Name != "jq" && !strings.Contains(page, "--"+flag.Name) {
				t.Errorf("the guide does not name %s --%s", cmd.Name(), flag.Name)
			}
		})
	})
}

// The short texts of the help look alike.
func TestHelpTextsHaveOneStyle(t *testing.T) {
	root := tree("nothing")
	look := func(cmd *cobra.Command) {
		if c := cmd.Short[:1]; c != strings.ToUpper(c) || strings.HasSuffix(cmd.Short, ".") {
			t.Errorf("%s: %q", cmd.Name(), cmd.Short)
		}
		if cmd.Long != "" && !strings.HasSuffix(cmd.Long, ".") {
			t.Errorf("%s: the long text has no end: %q", cmd.Name(), cmd.Long)
		}
		cmd.Flags().VisitAll(func(flag *pflag.Flag) {
			value, text := pflag.UnquoteUsage(flag)
			if c := text[:1]; c != strings.ToLower(c) && !strings.HasPrefix(text, value) || strings.HasSuffix(text, ".") {
				t.Errorf("%s --%s: %q", cmd.Name(), flag.Name, text)
			}
		})
	}
	look(root)
	each(root, look)
}

// A command that only tundish-net carries out is handed over with all
// arguments, before it looks at anything, and its exit code counts.
// Rules: MCP-9.1, OUT-16.10, NET-1.1, NET-2.1
func TestNetCommandsAreHandedOverWithAllArguments(t *testing.T) {
	stderr, err := os.Create(t.TempDir() + "/stderr")
	if err != nil {
		t.Fatal(err)
	}
	defer stderr.Close()
	for _, call := range []string{"mcp", "rpc", "web", "listen", "watch", "outbox run", "outbox sweep web", "outbox retry web ses ob_1"} {
		for _, test := range []struct {
			code int
			err  error
			want int
		}{{0, nil, 0}, {2, nil, 2}, {0, errors.New("missing"), 1}} {
			var got []string
			code := cli.Program{
				Commands: commands(), Args: append(strings.Fields(call), "--config", "none.yml"), Stdout: stderr, Stderr: stderr,
				Getenv: func(string) string { return "" },
				BecomeNet: func(_ string, args []string, _ func(string) (string, error)) (int, error) {
					got = args
					return test.code, test.err
				},
			}.Run()
			if code != test.want || strings.Join(got, " ") != call+" --config none.yml" {
				t.Errorf("%s, %+v: %q exits %d", call, test, got, code)
			}
		}
	}
}

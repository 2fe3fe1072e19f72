package admincmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/docs/guides"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
)

// guide is one bundled page.
type guide struct{ topic, about string }

// topics lists the guides in the order in which they are best read.
func topics() []guide {
	first := []guide{
		{"what-is-tundish", "Items, queues, subscriptions, delivery and retention"},
		{"getting-started", "Publish an item, subscribe, pull it and ack it"},
		{"hosts", "Deliver mail into an agent's session: hosts and hooks"},
	}
	for _, name := range agent.Configurable() {
		host, _ := agent.Find(name)
		if _, err := guides.Pages.Open("how-to-" + name + ".md"); err == nil {
			first = append(first, guide{"how-to-" + name, "Deliver into " + host.Title})
		}
	}
	return append(first, []guide{
		{"how-to-others", "Deliver into Cursor, Copilot and other hosts"},
		{"how-to-ci", "CI wakes your agent"},
		{"how-to-messages", "Your agents talk to each other"},
		{"how-to-team", "Share an inbox between machines, on a PostgreSQL server"},
		{"how-to-web", "See your agents in a browser, and answer them"},
		{"how-to-sessions", "Many sessions: their names, and which one hears of a branch"},
		{"how-to-wake", "What wakes an idle session in each host, and what that costs"},
		{"how-to-mcp", "Read and publish mail with tools (MCP)"},
		{"how-to-publish", "Publish from a shell, Go, cron or any program"},
		{"how-to-python", "Publish and consume from Python; events of a Slack socket"},
		{"how-to-webhooks", "Receive webhooks of GitHub, GitLab, Slack and others"},
		{"acknowledge", "Ack items, give them back, find dead letters, read again; JSON and jq"},
		{"maintenance", "Back up, restore, export, delete, uninstall, and find problems"},
		{"troubleshooting", "After a crash: disk full, damage, a lost or busy database"},
		{"outbox", "Send prompts to agents' sessions: routes, states, crashes"},
		{"cli-reference", "Names, rules, output, configuration and exit codes"},
		{"expressions", "Filters and templates: jq, its limits, and what is refused"},
	}...)
}

// text returns the guide.
func (g guide) text() string {
	page, err := guides.Pages.ReadFile(g.topic + ".md")
	if err != nil {
		panic(err) // built in, and tested
	}
	return string(page)
}

// Docs is tundish docs.
func Docs(env *cli.Env) *cobra.Command {
	var all bool
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "docs [TOPIC | list | search TEXT]",
		Short: "Read the guides",
		Long: `Read the guides that come with the program. Opens neither configuration nor
database.

"tundish gen-completions SHELL" prints completions for bash, zsh, fish or
powershell. "tundish gen-man DIR" writes the help of all commands as man pages.`,
		Example: `  tundish docs
  tundish docs getting-started
  tundish docs search lease
  tundish docs --all`,
		Args:              cli.Operands("[TOPIC]", "[TEXT]"),
		ValidArgsFunction: completeTopics,
		RunE: func(_ *cobra.Command, args []string) error {
			return docs(env, args, all)
		},
	})
	cmd.Flags().BoolVarP(&all, "all", "a", false, "print all guides")
	return cmd
}

// completeTopics completes the arguments of docs.
func completeTopics(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	words := []cobra.Completion{
		cobra.CompletionWithDesc("list", "Name the guides"), cobra.CompletionWithDesc("search", "Find the guides with a text"),
	}
	for _, g := range topics() {
		words = append(words, cobra.CompletionWithDesc(g.topic, g.about))
	}
	return words, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
}

func docs(env *cli.Env, args []string, all bool) error {
	topic := ""
	if len(args) > 0 {
		topic = args[0]
	}
	if len(args) == 2 && topic != "search" {
		remedy := "tundish docs search TEXT searches all guides"
		if slices.Contains(cli.NearWords([]string{"search"}, topic), "search") {
			remedy = "did you mean tundish docs search " + agent.ShellWord(domain.Shorten(args[1])) + "?"
		}
		return cli.Usage(remedy, "unexpected argument %q", domain.Shorten(args[1]))
	}
	switch {
	case all && len(args) > 0:
		return cli.Usage("give one of them", "--all and the topic %q were both given", domain.Shorten(topic))
	case all:
		for i, g := range topics() {
			if i > 0 {
				env.Print("\n")
			}
			env.Print("%s", g.text())
		}
		return nil
	case topic == "search":
		return searchDocs(env, args[1:])
	case topic == "" || topic == "list":
		listDocs(env, topics())
		return nil
	}
	name := strings.TrimSuffix(topic, ".md")
	for _, g := range topics() {
		if g.topic == name || g.topic == "how-to-"+name {
			env.Print("%s", g.text())
			return nil
		}
	}
	return noGuide(topic)
}

// noGuide returns the error for an unknown guide, with similar names (CMD-4).
func noGuide(topic string) error {
	words := []string{"list", "search"}
	for _, g := range topics() {
		words = append(words, g.topic)
	}
	remedy := "tundish docs search " + agent.ShellWord(domain.Shorten(topic)) + " finds guides with that text"
	if near := cli.NearWords(words, topic); len(near) > 0 {
		remedy = "did you mean tundish docs " + strings.Join(near, " or ") + "?"
	}
	return &domain.Error{Text: "there is no guide \"" + domain.Shorten(topic) + "\"", Remedy: remedy}
}

func listDocs(env *cli.Env, listed []guide) {
	for _, g := range listed {
		env.Print("  %-20s %s\n", g.topic, g.about)
	}
}

// searchDocs lists the guides that contain a text. Case does not matter.
func searchDocs(env *cli.Env, args []string) error {
	if len(args) == 0 || strings.TrimSpace(args[0]) == "" {
		return &domain.Error{Text: "docs search needs a text", Remedy: "give one, such as tundish docs search lease"}
	}
	var found []guide
	for _, g := range topics() {
		if strings.Contains(strings.ToLower(g.topic+"\n"+g.about+"\n"+g.text()), strings.ToLower(args[0])) {
			found = append(found, g)
		}
	}
	if len(found) == 0 {
		return &domain.Error{Text: "no guide contains \"" + domain.Shorten(args[0]) + "\"", Remedy: "tundish docs list names them"}
	}
	listDocs(env, found)
	return nil
}

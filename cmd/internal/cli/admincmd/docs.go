package admincmd

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/docs/guides"
	"github.com/tundish-go/tundish/domain"
)

// guide is a page of the embedded manual, with a one-line description.
type guide struct{ topic, about string }

// topics lists the guides: for people who run agents, who write programs and who operate a database,
// and then those to look things up.
func topics() []guide {
	first := []guide{
		{"getting-started", "Start here to run agents: a build, a review, the morning"},
		{"ci", "Builds and reviews on GitHub, GitLab and Gitea"},
		{"messages", "Send messages between agents, and ask questions"},
		{"sources", "Send issues, alerts and chat messages to an agent"},
		{"web", "See your agents in a browser, and get notified"},
		{"sessions", "Run several sessions: names, roles and branches"},
		{"wake", "Wake idle agents, and limit the cost"},
		{"security", "Who can read and write what"},
		{"troubleshooting", "Missing mail, disk full, a corrupt database"},
		{"hosts", "Install hooks or the plugin; what an agent sees"},
	}
	for _, h := range settings.All() {
		if _, err := guides.Pages.Open(h.Name + ".md"); err == nil {
			first = append(first, guide{h.Name, "Deliver mail to " + h.Title})
		}
	}
	return append(first, []guide{
		{"others", "Deliver mail to Copilot, Cursor and other hosts"},
		{"mcp", "Give agents mail tools through MCP"},
		{"queues", "Start here to write a program: queues and subscriptions"},
		{"jobs", "Work through a queue of jobs; retries and dead letters"},
		{"python", "Publish and consume from Python; forward Slack events"},
		{"workers", "Run workers in production: settings, deploys and alerts"},
		{"outbox", "Push prompts to agents' sessions reliably"},
		{"webhooks", "Receive webhooks from GitHub, GitLab, Slack and others"},
		{"maintenance", "Start here to operate a database: backups, retention"},
		{"postgres", "Share an inbox between machines with PostgreSQL"},
		{"go", "Publish and consume from Go"},
		{"install", "Install tundish"},
		{"upgrading", "The steps that an upgrade needs"},
		{"reliability", "What tundish guarantees"},
		{"performance", "Measured speed and cost"},
		{"what-is-tundish", "When you need it, and what its terms mean"},
		{"configuration", "Files, configuration, rules, JSON output and exit codes"},
		{"expressions", "Filters and templates: jq, its limits and differences"},
	}...)
}

// text returns the guide's Markdown, prepared for a terminal.
func (g guide) text() string {
	page, err := guides.Pages.ReadFile(g.topic + ".md")
	if err != nil {
		panic(err) // the page is embedded, and a test reads it
	}
	return rewriteLinks(string(page))
}

// rewriteLinks replaces each Markdown link to a guide with the command that prints that guide. A
// link to another page, or a picture, becomes its path in the repository.
func rewriteLinks(page string) string {
	picture := regexp.MustCompile(`!\[([^][]+)\]\(\.\./([\w.-]+)\)`)
	page = picture.ReplaceAllString(page, "Picture: $1 (docs/$2 in the repository)")

	link := regexp.MustCompile(`\[([^][]+)\]\(([\w./-]+)\.md(?:#[\w-]+)?\)`)
	return link.ReplaceAllStringFunc(page, func(found string) string {
		parts := link.FindStringSubmatch(found)
		if strings.Contains(parts[2], "/") {
			return parts[1] + " (" + path.Join("docs/guides", parts[2]) + ".md in the repository)"
		}
		return parts[1] + " (tundish docs " + parts[2] + ")"
	})
}

// Docs returns the command tundish docs.
func Docs(env *cli.Env) *cobra.Command {
	var all bool
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "docs [TOPIC | list | search TEXT]",
		Short: "Read the guides",
		Long: `Read the built-in guides. This needs no configuration or database.

"tundish gen-completions SHELL" prints completions for bash, zsh, fish or
powershell. "tundish gen-man DIR" writes man pages for all commands.`,
		Example: `  tundish docs
  tundish docs getting-started
  tundish docs search lease
  tundish docs --all`,
		Args:              cli.Operands("[TOPIC]", "[TEXT]"),
		ValidArgsFunction: completeTopics,
		RunE: func(_ *cobra.Command, args []string) error {
			return runDocs(env, args, all)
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

func runDocs(env *cli.Env, args []string, all bool) error {
	topic := ""
	if len(args) > 0 {
		topic = args[0]
	}
	if len(args) == 2 && topic != "search" {
		remedy := "tundish docs search TEXT searches all guides"
		if slices.Contains(cli.NearWords([]string{"search"}, topic), "search") {
			remedy = "did you mean tundish docs search " + shell.Quote(domain.Shorten(args[1])) + "?"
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
			env.PrintProse(g.text())
		}
		return nil
	case topic == "search":
		return searchDocs(env, args[1:])
	case topic == "" || topic == "list":
		listDocs(env, topics())
		return nil
	}
	name := currentTopic(topic)
	for _, g := range topics() {
		if g.topic == name {
			env.PrintProse(g.text())
			return nil
		}
	}
	return unknownGuideError(topic)
}

// currentTopic returns today's name of a topic, which may be a file's name or a name from an earlier release.
func currentTopic(topic string) string {
	name := strings.TrimPrefix(strings.TrimSuffix(topic, ".md"), "how-to-")
	renamed := map[string]string{
		"acknowledge": "jobs", "claims": "jobs", "care": "maintenance", "cli-reference": "configuration",
		"library": "go", "publish": "queues", "team": "postgres",
	}
	return cmp.Or(renamed[name], name)
}

// unknownGuideError returns the error for an unknown topic, and suggests similar ones (CMD-4).
func unknownGuideError(topic string) error {
	words := []string{"list", "search"}
	for _, g := range topics() {
		words = append(words, g.topic)
	}
	remedy := "tundish docs search " + shell.Quote(domain.Shorten(topic)) + " finds guides with that text"
	if near := cli.NearWords(words, topic); len(near) > 0 {
		remedy = "did you mean tundish docs " + strings.Join(near, " or ") + "?"
	}
	return &domain.Error{Text: "there is no guide \"" + domain.Shorten(topic) + "\"", Remedy: remedy}
}

func listDocs(env *cli.Env, listed []guide) {
	for _, g := range listed {
		env.PrintProse(fmt.Sprintf("  %-20s %s\n", g.topic, g.about))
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

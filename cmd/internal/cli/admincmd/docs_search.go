package admincmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

func isSearch(args []string) bool { return len(args) > 0 && args[0] == "search" }

// searchDocs lists the guides that contain a text.
func searchDocs(env *cli.Env, text string) error {
	if strings.TrimSpace(text) == "" {
		return &domain.Error{Text: "docs search needs a text", Remedy: "give one, such as tundish docs search lease; put -- before a text with a flag"}
	}
	var found []guide
	for _, g := range topics() {
		if containsPhrase(g.topic+"\n"+g.about+"\n"+g.text(), text) {
			found = append(found, g)
		}
	}
	if len(found) == 0 {
		return &domain.Error{Text: "no guide contains \"" + domain.Shorten(text) + "\"", Remedy: "tundish docs list names them"}
	}
	listDocs(env, found)
	return nil
}

// topicsAbout returns the topics whose descriptions contain a text.
func topicsAbout(text string) (found []string) {
	for _, g := range topics() {
		if containsPhrase(g.about, text) {
			found = append(found, g.topic)
		}
	}
	return found
}

// containsPhrase ignores case, and the places at which lines break.
func containsPhrase(text, phrase string) bool {
	flatten := func(s string) string { return strings.ToLower(strings.Join(strings.Fields(s), " ")) }
	return strings.Contains(flatten(text), flatten(phrase))
}

// docsFlagError says how to search for a word that looks like a flag.
func docsFlagError(env *cli.Env, cmd *cobra.Command, err error) error {
	if !isSearch(cmd.Flags().Args()) {
		return cmd.Root().FlagErrorFunc()(cmd, err)
	}
	return flagInSearchError(env)
}

// flagInSearchError gives the command that searches for the words after "search", as they were typed.
func flagInSearchError(env *cli.Env) error {
	text := domain.Shorten(strings.Join(typedSearch(env), " "))
	return cli.Usage("to search for it, run tundish docs search -- "+shell.Quote(text), "the text %q contains a flag", text)
}

// typedSearch returns the arguments after "search", including any flags among them.
func typedSearch(env *cli.Env) []string { return env.Args[slices.Index(env.Args, "search")+1:] }

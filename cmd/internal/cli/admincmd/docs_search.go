package admincmd

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

func isSearch(args []string) bool { return len(args) > 0 && args[0] == "search" }

// searchDocs lists the guides that contain a text.
func searchDocs(env *cli.Env, text string) error {
	if strings.TrimSpace(text) == "" {
		return &domain.Error{Text: "docs search needs a text", Remedy: "give one, such as tundish docs search lease"}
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
func docsFlagError(cmd *cobra.Command, err error) error {
	before := cmd.Flags().Args()
	if valueless, ok := errors.AsType[*pflag.ValueRequiredError](err); ok && isSearch(before) {
		word := "--" + valueless.GetFlag().Name
		return cli.Usage(flagSearchRemedy(before[1:], word), "%s needs a value", word)
	}
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok || !isSearch(before) {
		return cmd.Root().FlagErrorFunc()(cmd, err)
	}
	word := "--" + unknown.GetSpecifiedName()
	if letters := unknown.GetSpecifiedShortnames(); letters != "" {
		word = "-" + letters
	}
	return cli.Usage(flagSearchRemedy(before[1:], word), "docs has no flag %s", domain.Shorten(word))
}

// flagSearchRemedy gives the command that searches for some words followed by a flag.
func flagSearchRemedy(words []string, flag string) string {
	text := domain.Shorten(strings.Join(append(slices.Clone(words), flag), " "))
	return "to search for it, run tundish docs search -- " + shell.Quote(text)
}

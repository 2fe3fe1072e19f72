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

// searchDocs lists the guides that contain a text, or else those that contain all of its words, each with its best headings.
func searchDocs(env *cli.Env, text string) error {
	if strings.TrimSpace(text) == "" {
		return &domain.Error{Text: "docs search needs a text", Remedy: "give one, such as tundish docs search lease; put -- before a text with a flag"}
	}
	found := findGuides(text)
	if words := strings.Fields(text); len(found) == 0 && len(words) > 1 {
		if found = findGuides(words...); len(found) > 0 {
			env.Note("no guide contains that phrase, but these contain all of its words")
		}
	}
	if len(found) == 0 {
		return newNoMatchError(text)
	}
	for _, result := range found {
		listDocs(env, []guide{result.guide})
		for _, heading := range result.headings {
			env.Print("    %s\n", heading)
		}
	}
	return nil
}

// newNoMatchError advises fewer words after a search for several, because a guide must contain all of them.
func newNoMatchError(text string) error {
	remedy := "tundish docs list names them"
	if len(strings.Fields(text)) > 1 {
		remedy = "search for fewer words, or run tundish docs list"
	}
	return &domain.Error{Text: "no guide contains \"" + domain.Shorten(text) + "\"", Remedy: remedy}
}

// findGuides returns the guides that contain all of the phrases, the most relevant first.
func findGuides(phrases ...string) (found []searchResult) {
	for _, g := range allTopics() {
		page := withoutTestMarks(g.text())
		searched := flatten(g.topic + "\n" + g.about + "\n" + page)
		isMissing := func(phrase string) bool { return !strings.Contains(searched, flatten(phrase)) }
		if !slices.ContainsFunc(phrases, isMissing) {
			found = append(found, rateGuide(g, page, phrases))
		}
	}

	slices.SortStableFunc(found, func(a, b searchResult) int { return compareRelevance(a.best, b.best) })
	return found
}

// topicsAbout returns the topics whose descriptions contain a text.
func topicsAbout(text string) (found []string) {
	for _, g := range allTopics() {
		if containsPhrase(g.about, text) {
			found = append(found, g.topic)
		}
	}
	return found
}

// containsPhrase ignores case, and the places at which lines break.
func containsPhrase(text, phrase string) bool {
	return strings.Contains(flatten(text), flatten(phrase))
}

// flatten returns a text in lower case, with one space between its words.
func flatten(text string) string { return strings.ToLower(strings.Join(strings.Fields(text), " ")) }

// docsFlagError says how to search for a word that looks like a flag.
func docsFlagError(env *cli.Env, cmd *cobra.Command, err error) error {
	if !isSearch(cmd.Flags().Args()) {
		return cmd.Root().FlagErrorFunc()(cmd, err)
	}
	return flagInSearchError(env)
}

// flagInSearchError gives the command that searches for the words after "search", as they were typed.
func flagInSearchError(env *cli.Env) error {
	text := strings.Join(typedSearch(env), " ")
	return cli.Usage("to search for it, run tundish docs search -- "+shell.Quote(text), "the text %q contains a flag", domain.Shorten(text))
}

// typedSearch returns the arguments after "search", including any flags among them.
func typedSearch(env *cli.Env) []string { return env.Args[slices.Index(env.Args, "search")+1:] }

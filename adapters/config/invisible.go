package config

import (
	"errors"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// addInvisibleCharacterHint sets the Remedy of a configuration error that has none. The remedy
// names the first line of text with a wrong character that is hard to see, such as a leading tab or
// a no-break space. Such a character often causes an error that points at another line (IN-1).
func addInvisibleCharacterHint(err error, text []byte) error {
	configErr, ok := errors.AsType[*domain.Error](err)
	if !ok || configErr.Remedy != "" {
		return err
	}
	for i, line := range strings.Split(string(domain.TrimBOM(text)), "\n") {
		if name, remedy := findInvisibleCharacter(line); name != "" {
			configErr.Remedy = fmt.Sprintf("line %d has %s, so %s", i+1, name, remedy)
			break
		}
	}
	return err
}

// findInvisibleCharacter names the first character in a line that is wrong but hard to see, and its
// remedy. It ignores comments. Both results are empty if there is none.
func findInvisibleCharacter(line string) (name, remedy string) {
	if strings.HasPrefix(strings.TrimLeft(line, " "), "\t") {
		return "a tab at its start", "indent it with spaces"
	}
	if strings.HasPrefix(line, "```") { // a rendered page hides it, but it is copied from the page's text
		return "the ``` of a Markdown block", "delete that line"
	}
	line, _, _ = strings.Cut(line, "#")
	for _, r := range line {
		if name, remedy = humanize.Lookalike(r); name != "" {
			break
		}
	}
	return name, remedy
}

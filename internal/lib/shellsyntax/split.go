package shellsyntax

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/redact"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Split returns the words of the command after exec:, or refuses it. Quoting works only on Windows,
// where the usual folders have spaces in their names.
func Split(text string) ([]string, error) {
	words := win.SplitCommand(text, win.Is)
	switch {
	case len(words) == 0 || words[0] == "":
		return nil, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("%q names no program", text), Remedy: "write a program after exec:",
		}
	case strings.ContainsRune(text, 0):
		return nil, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the command %q contains a NUL character", domain.Shorten(text)),
			Remedy: "leave it out",
		}
	case win.Is && len(words) > 1 && strings.ContainsAny(words[0][:1], "\"'"):
		return nil, &domain.Error{
			Code: domain.Invalid, Text: "exec: splits the command at each space that is not between double quotes",
			Remedy: `quote the whole path, as in exec:"C:\Program Files\send.exe" --now`,
		}
	case len(words) > 1 && (strings.ContainsAny(words[0][:1], "\"'") || slices.ContainsFunc(words, leavesQuoteOpen)):
		return nil, &domain.Error{
			Code: domain.Invalid, Text: "exec: splits the command at each space, even between quotation marks",
			Remedy: "write the command into a script, and give its path",
		}
	}

	// A program that gets "|" as an argument may exit with 0, although the prompt has gone nowhere (SURE-3.1).
	if problem := Problem(words); problem != "" {
		return nil, &domain.Error{
			Code: domain.Invalid, Text: redact.Text(problem),
			Remedy: "write the command into a script, and name that instead, as in exec:sh script.sh",
		}
	}
	return words, nil
}

// leavesQuoteOpen reports whether a word begins with a quotation mark that it does not close.
func leavesQuoteOpen(word string) bool {
	beginsWithQuote := strings.HasPrefix(word, `"`) || strings.HasPrefix(word, "'")
	return beginsWithQuote && strings.Count(word, word[:1]) == 1
}

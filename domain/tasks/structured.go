package tasks

import (
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"slices"

	"github.com/tundish-go/tundish/domain"
)

// SplitJSONFilter reports whether a file is a single multi-line JSON document, whose individual lines are not tasks
// (TASK-1.5). If so, it returns a jq filter that yields the elements of the document if it is an array, or else of
// its largest top-level array. If there is no such array, the filter yields the whole document.
func SplitJSONFilter(content []byte) (filter string, isDocument bool) {
	content = bytes.TrimSpace(bytes.TrimPrefix(content, []byte("\uFEFF")))
	if !bytes.ContainsAny(content, "\r\n") || !json.Valid(content) {
		return "", false
	}
	var members map[string]json.RawMessage
	if isArray := json.Unmarshal(content, &members) != nil; isArray {
		return ".[]", true
	}

	filter, largest := ".", 0
	isPlainName := regexp.MustCompile(`^[A-Za-z_]\w*$`).MatchString
	for _, name := range slices.Sorted(maps.Keys(members)) {
		value := members[name]
		if value[0] != '[' || len(value) <= largest {
			continue
		}
		filter, largest = "."+name+"[]", len(value)
		if !isPlainName(name) {
			filter = ".[" + domain.JSON(name) + "][]"
		}
	}
	return filter, true
}

// looksStructured reports whether the lines of a plain file seem to be parts of one document (TASK-1.5).
func looksStructured(extension string, lines []Task) bool {
	if len(lines) < 2 {
		return false
	}
	hasNestingFormat := slices.Contains([]string{".yaml", ".yml", ".toml", ".org", ".rst", ".xml", ".html"}, extension)
	firstIndent, _ := cutIndent(lines[0].Title)
	isNested := func(line Task) bool {
		indent, _ := cutIndent(line.Title)
		return indent > firstIndent+1
	}
	return hasNestingFormat || slices.ContainsFunc(lines, isNested)
}

package address

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"unicode"
)

// CheckSpelling returns an error for a path that has quotes or white space at either end, or a part that only a shell
// expands. Such paths come from files of variables and from service definitions, which no shell reads. It accepts
// any path if there is a file at resolved, where the path leads (CFG-3.4, CFG-3.7).
func CheckSpelling(path, resolved string) error {
	mistake := cmp.Or(checkEnds(path), checkExpanded(path, resolved))
	if mistake == nil {
		return nil
	}
	if info, err := os.Stat(resolved); err == nil && !info.IsDir() {
		return nil
	}
	return mistake
}

// checkEnds returns an error if a path or an address begins or ends with a quotation mark or with white space.
func checkEnds(text string) error {
	withoutHead := strings.TrimLeftFunc(text, isStray)
	core := strings.TrimRightFunc(withoutHead, isStray)
	head, tail := text[:len(text)-len(withoutHead)], withoutHead[len(core):]

	var problem string
	switch {
	case head == "" && tail == "":
		return nil
	case tail == "":
		problem = "begins with " + describeStray(head)
	case head == "":
		problem = "ends with " + describeStray(tail)
	default:
		problem = "begins and ends with " + describeStray(head+tail)
	}

	noun, remedy := "path", "remove the extra characters where the value is set"
	if Is(core) {
		noun = "address"
	}
	if mayEndInParameter := Is(text) && strings.Contains(text, "?"); mayEndInParameter {
		remedy += ", or percent-encode them if they belong to the last parameter"
	}
	if mayHavePassword(core) {
		core = "…"
	}
	return invalidError(fmt.Sprintf("the %s %q %s", noun, head+core+tail, problem), remedy)
}

func isStray(r rune) bool { return isQuote(r) || unicode.IsSpace(r) }

func isQuote(r rune) bool { return strings.ContainsRune("\"'`“”‘’", r) }

func describeStray(characters string) string {
	switch {
	case !strings.ContainsFunc(characters, isQuote):
		return "white space"
	case !strings.ContainsFunc(characters, unicode.IsSpace):
		return "a quotation mark"
	}
	return "a quotation mark and white space"
}

// mayHavePassword reports whether text looks like a URL, a connection string or a login, for any kind of database.
func mayHavePassword(text string) bool {
	hasLogin := strings.Contains(text, ":") && strings.Contains(text, "@")
	return hasLogin || strings.Contains(text, "://") || strings.Contains(text, "=")
}

// checkExpanded returns an error for a path with a part that only a shell would expand, such as $HOME or ~ann.
// tundish does not expand it, because a hook has a different environment than the user's shell, and would open
// a different database.
func checkExpanded(path, resolved string) error {
	unexpanded := findUnexpanded(filepath.ToSlash(path), resolved)
	if unexpanded == "" {
		return nil
	}
	problem := fmt.Sprintf("%s is not expanded in the path %q", unexpanded, path)
	if mayHavePassword(path) {
		problem = "the path has a variable, which is not expanded"
	}
	return invalidError(problem, "write its value instead, or ~/ for your home folder")
}

// findUnexpanded returns the first part of a path that a shell would expand, or "" if there is none. A variable
// does not count in the middle of an existing folder's name. Go names a test's temporary folder after the test, for example.
func findUnexpanded(path, resolved string) string {
	first, _, isFolder := strings.Cut(path, "/")
	if isFolder && len(first) > 1 && first[0] == '~' { // ~ann/…, but not a file named ~ann
		return first
	}

	for name := range strings.SplitSeq(path, "/") {
		if variable := leadingName(strings.TrimPrefix(name, "%")); variable != "" && name == "%"+variable+"%" {
			return name
		}
		variable := findShellVariable(name)
		if variable != "" && (strings.HasPrefix(name, variable) || !isInExistingFolder(resolved, name)) {
			return variable
		}
	}
	return ""
}

// isInExistingFolder reports whether the nearest folder with some name above a file exists.
func isInExistingFolder(file, name string) bool {
	for folder := filepath.Dir(file); folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if filepath.Base(folder) == name {
			info, err := os.Stat(folder)
			return err == nil && info.IsDir()
		}
	}
	return false
}

// findShellVariable returns the first ${NAME}, $(NAME) or $NAME in the name of a file, or "" if there is none. A
// bare $NAME does not count directly after a letter or a digit, as in a$b.
func findShellVariable(name string) string {
	for i := range len(name) - 1 {
		if name[i] != '$' {
			continue
		}
		rest := name[i+1:]
		if rest[0] == '{' || rest[0] == '(' {
			if end := strings.IndexAny(rest, "})"); end >= 0 {
				rest = rest[:end+1]
			}
			return "$" + rest
		}
		isInsideWord := i > 0 && strings.IndexByte(letters+digits, name[i-1]) >= 0
		if variable := leadingName(rest); variable != "" && !isInsideWord {
			return "$" + variable
		}
	}
	return ""
}

// leadingName returns the variable name with which text begins, or "" if there is none.
func leadingName(text string) string {
	if strings.IndexAny(text, digits) == 0 {
		return ""
	}
	return strings.TrimSuffix(text, strings.TrimLeft(text, letters+digits+"_"))
}

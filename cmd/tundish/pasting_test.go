//go:build unix

package main_test

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestCommandsInTheManualCanBePasted guards the commands against an interactive zsh, which is a Mac's default shell.
func TestCommandsInTheManualCanBePasted(t *testing.T) {
	others := []string{"../../README.md", "../../CONTRIBUTING.md", "../../python/README.md", "../../.github/ISSUE_TEMPLATE/bug_report.md"}
	for _, page := range slices.Concat(guidePages(t), others) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, script := range offeredScripts(string(text)) {
			if hazard := pasteHazard(script); hazard != "" {
				t.Errorf("%s has %s in\n%s", page, hazard, script)
			}
		}
	}
}

func TestExamplesOfTheHelpCanBePasted(t *testing.T) {
	reference, err := os.ReadFile("../../docs/reference.md")
	if err != nil {
		t.Fatal(err)
	}
	commands := regexp.MustCompile(`(?m)^#+ tundish (.*)$`).FindAllStringSubmatch(string(reference), -1)
	if len(commands) < 50 {
		t.Fatalf("the reference lists %d commands", len(commands))
	}

	names := []string{""}
	for _, command := range commands {
		names = append(names, command[1])
	}
	section := regexp.MustCompile(`(?m)^Examples:\n((?:  .*\n|\n)+)`)
	for _, name := range names {
		help, err := exec.CommandContext(t.Context(), builds[0].path, append(strings.Fields(name), "--help")...).Output()
		if err != nil {
			t.Fatalf("tundish %s --help: %v", name, err)
		}
		examples := section.FindStringSubmatch(string(help))
		if examples == nil {
			t.Errorf("tundish %s --help has no examples", name)
			continue
		}
		if hazard := pasteHazard(examples[1]); hazard != "" {
			t.Errorf("tundish %s --help has %s in\n%s", name, hazard, examples[1])
		}
	}
}

// offeredScripts returns what a reader of a page may paste into a shell: its blocks, and the commands in its text.
func offeredScripts(page string) []string {
	var scripts []string
	for _, block := range fences(page) {
		switch language, _, _ := strings.Cut(block.kind, " "); language {
		case "sh":
			scripts = append(scripts, block.body)
		case "console":
			for _, e := range consoleExamples(block.body) {
				scripts = append(scripts, e.script)
			}
		}
	}

	prose := regexp.MustCompile("(?ms)^```.*?^```$").ReplaceAllString(page, "")
	command := regexp.MustCompile(`^(\w+=\S* )*(tundish|make|go|git|gh|pip|rm|curl|psql|sh|python3|claude|codex|copilot|opencode)\s`)
	for _, code := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(prose, -1) {
		if command.MatchString(code[1]) {
			scripts = append(scripts, code[1])
		}
	}
	return scripts
}

// pasteHazard describes the first thing in a script that an interactive zsh or bash reads differently than sh does, or
// returns "".
func pasteHazard(script string) string {
	unquoted, expanded := splitByQuoting(withoutHereDocuments(script))
	for _, hazard := range []struct{ name, text, pattern string }{
		{"a comment", unquoted, `(^|[\s;&|])#`},
		{"a pattern that may match nothing", unquoted, `[*?]|\[\S`},
		{"a word that zsh replaces with a program's path", unquoted, `\s=\S`},
		{"a reference to the shell's history", expanded, `![^\s=]`},
		{"a variable with a subscript or modifier of zsh", expanded, `\$\w+(\[|:[a-zA-Z])`},
	} {
		if regexp.MustCompile(hazard.pattern).MatchString(hazard.text) {
			return hazard.name
		}
	}
	return ""
}

// withoutHereDocuments drops the bodies of here-documents, which are data. If a "<<" has no end, it began none, and
// nothing is dropped.
func withoutHereDocuments(script string) string {
	start := regexp.MustCompile(`<<-?\s*['"]?(\w+)`)
	var kept strings.Builder
	delimiter := ""
	for line := range strings.Lines(script) {
		if delimiter != "" {
			if strings.TrimSpace(line) == delimiter {
				delimiter = ""
			}
			continue
		}

		kept.WriteString(line)
		if found := start.FindStringSubmatch(line); found != nil {
			delimiter = found[1]
		}
	}

	if delimiter != "" {
		return script
	}
	return kept.String()
}

// splitByQuoting returns a script twice, with "_" in the place of what is protected: once by any quotes, and once by
// single quotes. Both lack escaped characters, and parameters such as $? and ${name}.
func splitByQuoting(script string) (unquoted, expanded string) {
	const protected = `(?s)\\.|\$[?!#*]|\$\{[^}]*\}`
	tokens := regexp.MustCompile(protected + `|'[^']*'|"(?:\\.|[^"\\])*"`)
	expanded = tokens.ReplaceAllStringFunc(script, func(token string) string {
		if token[0] != '"' {
			return "_"
		}
		return regexp.MustCompile(protected).ReplaceAllString(token, "_")
	})
	return tokens.ReplaceAllString(script, "_"), expanded
}

func TestPasteHazardsAreFound(t *testing.T) {
	for script, want := range map[string]bool{
		"make demo # shows both":                   true,
		"# Try it.\nmake demo":                     true,
		"tundish show ci#1":                        false,
		`tundish send a 'see #1' "and #2"`:         false,
		"cat <<'END'\n# a * b\nEND\ndate":          false,
		"cat <<'END'\ntext\nEND\ndate # now":       true,
		"cat <<<text\ndate # now":                  true,
		"echo 'a << b'\ndate # now":                true,
		"date &# now":                              true,
		"rm tundish*.1":                            true,
		`find . -name 'tundish*.1' -o -name \*`:    false,
		"tundish --db postgres://h/app?schema=a":   true,
		"tundish --db 'postgres://h/app?schema=a'": false,
		"tundish list --jq .rows[0]":               true,
		`[ "$a" = b ] && echo $? ${c#*/}`:          false,
		"test a == b":                              true,
		`tundish send a "Done!"`:                   true,
		`tundish send a "it's !done, isn't it"`:    true,
		"tundish send a 'Done!'; server=$!":        false,
		`curl "$host:port"`:                        true,
	} {
		if got := pasteHazard(script); (got != "") != want {
			t.Errorf("the hazard in %q is %q", script, got)
		}
	}
}

func TestOfferedScriptsAreFound(t *testing.T) {
	page := "Run `make a` or `A=1 claude h`, not `--b`.\n```sh needs cron\nc\n```\n```console\n$ d \\\n  e\noutput\n$ f\n```\n```go\n`go g`\n```\n"
	if got, want := offeredScripts(page), []string{"c\n", "d \\\n  e\n", "f\n", "make a", "A=1 claude h"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

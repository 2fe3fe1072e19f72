package settings

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/tundish-go/tundish/internal/host"
)

// gemini describes the settings of Gemini CLI. Its hooks are in settings.json, which may have comments.
func gemini() Settings {
	return Settings{
		Host: host.Gemini(), Start: "gemini",
		hookFile:          managedFile{location: location{project: ".gemini/settings.json", variable: "GEMINI_CLI_HOME", name: ".gemini/settings.json"}},
		permissions:       geminiPermissions(),
		instructions:      instructionFiles{paths: geminiInstructionPaths},
		checkHooksEnabled: checkGeminiSwitches,
	}.withJSONHooks(jsonHooks{groups: true, typed: true, named: true, milliseconds: true})
}

// checkGeminiSwitches checks the two settings with which Gemini CLI turns hooks off.
func checkGeminiSwitches(p Place, _ string, _ []hook) []Finding {
	files := gemini().userAndProjectPaths(p)
	if value, path := lastSetting(files, "hooksConfig", "enabled"); value == "false" {
		return []Finding{bad("hooksConfig.enabled in "+path+" is false, so that no hook runs", "set it to true")}
	}
	for _, path := range files {
		if slices.Contains(listIn(path, "hooksConfig", "disabled"), "tundish") {
			return []Finding{bad("hooksConfig.disabled in "+path+" names tundish", "take it out of the list")}
		}
	}
	return nil
}

// geminiInstructionPaths returns GEMINI.md, which Gemini CLI reads even if its settings name other files.
func geminiInstructionPaths(p Place) []string {
	return []string{filepath.Join(p.folder("GEMINI_CLI_HOME", ""), ".gemini", "GEMINI.md")}
}

const (
	geminiShell    = "run_shell_command"
	geminiPriority = 100
)

// geminiPermissions applies only to the user's files, because Gemini CLI ignores the policies of a project.
func geminiPermissions() permissionRules {
	return permissionRules{
		shellVariables: []string{"GEMINI_CLI"}, grants: geminiGrants, obstacles: geminiObstacles,
		userOnly: true, byHand: "run it without --project",
		files: func(p Place) (string, string) { return filepath.Join(geminiPolicies(p), "tundish.toml"), "" },
	}
}

func geminiPolicies(p Place) string { return filepath.Join(gemini().userFolder(p), "policies") }

// geminiGrants returns a policy that permits the commands. It does not permit redirection, with which a
// command could overwrite any file.
func geminiGrants(_ Place, in Inbox) []grant {
	return []grant{listGrant(fmt.Sprintf(`
# Lets agents answer their mail. "tundish init gemini --remove" takes it back.
[[rule]]
toolName = %q
commandPrefix = %s
decision = "allow"
priority = %d
`, geminiShell, quotedList(in.commandPrefixes()), geminiPriority))}
}

// geminiRule is a rule of a policy. Its tool and its prefix are a string or a list.
type geminiRule struct {
	ToolName, CommandPrefix             any
	CommandRegex, ArgsPattern, Decision string
	Modes                               []string
	Priority                            int
}

// matches reports whether the rule always applies to a shell command, whatever its arguments are
// and whichever approval mode Gemini CLI is in.
func (r geminiRule) matches(command string) bool {
	begins := func(text string, prefixes any) bool {
		list, _ := prefixes.([]any)
		return slices.ContainsFunc(append(list, prefixes), func(prefix any) bool {
			return prefix == nil || prefix == "*" || strings.HasPrefix(text, fmt.Sprint(prefix))
		})
	}
	conditional := r.CommandRegex != "" || r.ArgsPattern != "" || r.Modes != nil
	hasSubject := r.ToolName != nil || r.CommandPrefix != nil
	if conditional || !hasSubject {
		return false
	}
	return begins(geminiShell, r.ToolName) && begins(command, r.CommandPrefix)
}

func geminiObstacles(p Place, in Inbox) (found []Finding) {
	for _, file := range slices.Compact(gemini().userAndProjectPaths(p)) {
		if slices.Contains(listIn(file, "tools", "exclude"), geminiShell) {
			found = append(found, bad("tools.exclude in "+file+" takes away the shell, in which an agent answers", "take "+geminiShell+" out of the list"))
		}
	}
	asked := in.commandPrefixes()
	files, _ := filepath.Glob(filepath.Join(geminiPolicies(p), "*.toml"))
	for _, file := range files {
		var policy struct{ Rule []geminiRule }
		f, _ := readFile(file)
		_ = toml.Unmarshal(f.text, &policy) // Gemini CLI reports a broken policy itself
		for _, rule := range policy.Rule {
			if rule.Decision == "allow" {
				asked = slices.DeleteFunc(asked, rule.matches)
			} else if rule.Priority >= geminiPriority && slices.ContainsFunc(in.commandPrefixes(), rule.matches) {
				found = append(found, bad("a rule with "+rule.Decision+" in "+file+" stops an agent's answer", "narrow it, or lower its priority"))
			}
		}
	}
	if len(asked) > 0 {
		found = append(found, bad("an agent's answer waits at a dialog: no policy allows "+asked[0], ""))
	}
	return found
}

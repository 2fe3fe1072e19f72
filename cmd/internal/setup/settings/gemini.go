package settings

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// gemini describes the settings of Gemini CLI. Its hooks are in settings.json, which may have comments.
func gemini() Settings {
	return Settings{
		Host: host.Gemini(), Start: "gemini",
		hookFile:      managedFile{location: location{project: ".gemini/settings.json", variable: "GEMINI_CLI_HOME", name: ".gemini/settings.json"}},
		permissions:   geminiPermissions(),
		instructions:  instructionFiles{paths: geminiInstructionPaths},
		checkSwitches: checkGeminiSwitches,
		versions:      versionRange{needs: []need{{since: "0.26.0", without: "it runs no hooks by default"}}, folderVariable: "GEMINI_CLI_HOME"},
	}.withJSONHooks(jsonHooks{groups: true, typed: true, named: true, milliseconds: true})
}

// geminiFiles returns the system's defaults, the user's settings, the project's, and the system's
// overrides. Later ones win.
func geminiFiles(p Place) []string {
	folder := p.systemFolder("/etc/gemini-cli", "/Library/Application Support/GeminiCli", `C:\ProgramData\gemini-cli`)
	overrides := cmp.Or(p.Getenv("GEMINI_CLI_SYSTEM_SETTINGS_PATH"), filepath.Join(folder, "settings.json"))
	defaults := cmp.Or(p.Getenv("GEMINI_CLI_SYSTEM_DEFAULTS_PATH"), filepath.Join(filepath.Dir(overrides), "system-defaults.json"))
	return slices.Concat([]string{defaults}, gemini().userAndProjectPaths(p), []string{overrides})
}

func checkGeminiSwitches(p Place, _ bool) []Finding {
	files := geminiFiles(p)
	if value, path := lastSetting(files, "hooksConfig", "enabled"); value == "false" {
		return []Finding{bad("hooksConfig.enabled in "+path+" is false, so that no hook runs", "set it to true")}
	}
	for _, path := range files {
		if slices.Contains(listIn(path, "hooksConfig", "disabled"), "tundish") {
			return []Finding{bad("hooksConfig.disabled in "+path+" names tundish", "take it out of the list")}
		}
	}
	return checkGeminiDistrust(p)
}

// checkGeminiDistrust reports that the user has refused to trust the project's folder. Gemini CLI then runs no
// hook there, not even the user's own. It asks about a folder that is not listed.
func checkGeminiDistrust(p Place) []Finding {
	if asks, _ := lastSetting(geminiFiles(p), "security", "folderTrust", "enabled"); asks == "false" {
		return nil
	}

	file := cmp.Or(p.Getenv("GEMINI_CLI_TRUSTED_FOLDERS_PATH"), filepath.Join(gemini().userFolder(p), "trustedFolders.json"))
	var longest, decision string // the longest path that applies decides
	for _, entry := range edit.Items(readJSON(file)) {
		folder, trust := entry.Name(), edit.Scalar(entry.Value)
		if trust == "TRUST_PARENT" {
			folder = filepath.Dir(folder)
		}
		if Within(p.Folder, folder) && len(entry.Name()) > len(longest) {
			longest, decision = entry.Name(), trust
		}
	}

	if decision != "DO_NOT_TRUST" {
		return nil
	}
	return []Finding{bad(file+" distrusts "+longest+", so that no hook runs there", "start gemini there and type /permissions")}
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
`, geminiShell, quotedList(in.commandPrefixes(AllowedCommands())), geminiPriority))}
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
	for _, file := range slices.Compact(geminiFiles(p)) {
		if slices.Contains(listIn(file, "tools", "exclude"), geminiShell) {
			found = append(found, bad("tools.exclude in "+file+" takes away the shell, in which an agent answers", "take "+geminiShell+" out of the list"))
		}
	}

	asked, askedForReminders := in.prefixesInUse(answerCommands()), in.prefixesInUse(reminderCommands())
	files, _ := filepath.Glob(filepath.Join(geminiPolicies(p), "*.toml"))
	for _, file := range files {
		var policy struct{ Rule []geminiRule }
		f, _ := readFile(file)
		_ = toml.Unmarshal(f.text, &policy) // Gemini CLI reports a broken policy itself
		for _, rule := range policy.Rule {
			if rule.Decision == "allow" {
				asked = slices.DeleteFunc(asked, rule.matches)
				askedForReminders = slices.DeleteFunc(askedForReminders, rule.matches)
			} else if rule.Priority >= geminiPriority && slices.ContainsFunc(in.commandPrefixes(answerCommands()), rule.matches) {
				found = append(found, bad("a rule with "+rule.Decision+" in "+file+" stops an agent's answer", "narrow it, or lower its priority"))
			}
		}
	}

	if len(asked) > 0 {
		found = append(found, bad("an agent's answer waits at a dialog: no policy allows "+asked[0], ""))
	} else if len(askedForReminders) > 0 {
		found = append(found, reminderObstacle(askedForReminders[0], ""))
	}
	return found
}

package settings

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// claudePermissions describes how Claude Code decides what an agent may run, and what init --allow
// grants there.
func claudePermissions() permissionRules {
	return permissionRules{
		shellVariables: []string{"CLAUDECODE", "CLAUDE_CODE_SESSION_ID"}, sandboxVariables: []string{"SANDBOX_RUNTIME"},
		sandboxSetting: "sandbox.filesystem.allowWrite", grants: claudeGrants, obstacles: claudeObstacles,
		files: claudeAllowFiles,
	}
}

// claudeAllowFiles returns the files for permissions and for MCP servers. In a project, the
// permissions go into settings.local.json, which is not committed, so that they do not reach the
// user's colleagues.
func claudeAllowFiles(p Place) (settings, servers string) {
	if p.Project {
		return claudeFiles(p)[2], filepath.Join(p.Folder, ".mcp.json")
	}
	return claudeFiles(p)[0], filepath.Join(p.folder("CLAUDE_CONFIG_DIR", ""), ".claude.json")
}

// claudeGrants returns the settings that permit tundish's commands and make the database's folder
// writable in the sandbox. If no folder can be made writable, the commands fail in the sandbox. In
// that case the settings also add the MCP server, which runs outside the sandbox.
func claudeGrants(p Place, in Inbox) (grants []grant) {
	allow := func(before string, names []string, after string) {
		for _, name := range names {
			grants = append(grants, listGrant(before+name+after, "permissions", "allow"))
		}
	}
	for _, shell := range claudeShells() {
		allow(shell+"(", in.commandPrefixes(AllowedCommands()), ":*)")
	}
	if claudePluginID(p) != "" {
		allow("mcp__plugin_tundish_tundish__", allowedTools(), "")
	}
	if in.Folder != "" {
		return append(grants, listGrant(in.Folder, "sandbox", "filesystem", "allowWrite"))
	}
	allow("mcp__tundish__", allowedTools(), "")
	return append(grants, grant{Addition: edit.Addition{Key: []string{"mcpServers", "tundish"}, Table: in.mcpServer("claude-code")}})
}

// claudeShells returns the tools that run commands.
func claudeShells() []string {
	if win.Is {
		return []string{"Bash", "PowerShell"}
	}
	return []string{"Bash"}
}

// claudeCalls returns the beginning of each command for each shell tool, such as "Bash(tundish
// send".
func claudeCalls(commands []string) (calls []string) {
	for _, shell := range claudeShells() {
		for _, command := range commands {
			calls = append(calls, shell+"("+command)
		}
	}
	return calls
}

// claudeCommand names one of claudeCalls for the user.
func claudeCommand(call string) string {
	return strings.Replace(strings.TrimPrefix(call, "Bash("), "PowerShell(", "PowerShell's ", 1)
}

func claudeObstacles(p Place, in Inbox) (found []Finding) {
	managed := claudeManagedFiles(p)
	files, asked := append(claudeFiles(p), managed...), claudeCalls(in.prefixesInUse(answerCommands()))
	askedForReminders := claudeCalls(in.prefixesInUse(reminderCommands()))
	filesWithRules, remedy := slices.Compact(slices.Clone(files)), ""
	if value, file := lastSetting(managed, "allowManagedPermissionRulesOnly"); value == "true" {
		filesWithRules, remedy = managed, "allowManagedPermissionRulesOnly in "+file+" ignores yours, so ask the administrator for one"
	}

	for _, file := range filesWithRules {
		for _, rule := range listIn(file, "permissions", "allow") {
			asked = slices.DeleteFunc(asked, claudeRuleMatcher(rule))
			askedForReminders = slices.DeleteFunc(askedForReminders, claudeRuleMatcher(rule))
		}
		for _, list := range []string{"deny", "ask"} {
			for _, rule := range listIn(file, "permissions", list) {
				if slices.ContainsFunc(claudeCalls(in.commandPrefixes(answerCommands())), claudeRuleMatcher(rule)) {
					found = append(found, bad(rule+" in permissions."+list+" of "+file+" stops an agent's answer", "remove the rule, or narrow it"))
				}
			}
		}
	}

	switch mode, file := lastSetting(files, "permissions", "defaultMode"); {
	case mode == `"plan"`:
		found = append(found, Finding{Note, "permissions.defaultMode in " + file + " is plan, in which an agent may not answer", "leave that mode before you leave the session"})
	case mode == `"bypassPermissions"`:
	case len(asked) > 0:
		found = append(found, bad("an agent's answer waits at a dialog: permissions.allow has no rule for "+claudeCommand(asked[0]), remedy))
	case len(askedForReminders) > 0:
		found = append(found, reminderObstacle(claudeCommand(askedForReminders[0]), remedy))
	}

	if on, file := lastSetting(files, "sandbox", "enabled"); on == "true" {
		found = append(found, claudeSandboxObstacles(p, in, "the sandbox, which "+file+" turns on,")...)
	}
	return found
}

func claudeSandboxObstacles(p Place, in Inbox, sandbox string) []Finding {
	if in.Folder == "" {
		_, servers := claudeAllowFiles(p)
		if server, _ := lastSetting([]string{servers}, "mcpServers", "tundish"); server != "" || claudePluginID(p) != "" {
			return nil
		}
		return []Finding{bad(sandbox+" keeps commands from the database, and there are no MCP tools", "")}
	}

	open := false
	for _, file := range claudeFiles(p) {
		for _, list := range []string{"denyWrite", "denyRead"} {
			if p.rootsCover(listIn(file, "sandbox", "filesystem", list), in.Folder) {
				return []Finding{bad("sandbox.filesystem."+list+" in "+file+" closes "+in.Folder, "remove the entry, or narrow it")}
			}
		}
		open = open || p.rootsCover(listIn(file, "sandbox", "filesystem", "allowWrite"), in.Folder)
	}
	if open {
		return nil
	}
	return []Finding{bad(sandbox+" stops an agent's answer: sandbox.filesystem.allowWrite lacks "+in.Folder, "")}
}

// claudeRuleMatcher returns a function that reports whether a permission rule matches one of claudeCalls
// with any arguments.
func claudeRuleMatcher(rule string) func(call string) bool {
	tool, pattern, ok := strings.Cut(strings.TrimSuffix(rule, ")"), "(")
	if prefix, ok := strings.CutSuffix(pattern, ":*"); ok {
		pattern = prefix + " *"
	}
	pattern = "^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$"
	return func(call string) bool {
		command, sameTool := strings.CutPrefix(call, tool+"(")
		matches, _ := regexp.MatchString(pattern, command+" …") // a rule that is not UTF-8 matches nothing
		return sameTool && (!ok || matches)
	}
}

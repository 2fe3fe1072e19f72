package agent

import "path/filepath"

func geminiAccess() access {
	return access{
		shell: []string{"GEMINI_CLI"}, grants: geminiGrants, obstacles: geminiObstacles,
		files: func(p Place) (string, string) {
			return filepath.Join(filepath.Dir(gemini().Path(p)), "policies", "tundish.toml"), ""
		},
	}
}

func geminiGrants(_ Place, in Inbox) []grant {
	return []grant{element(`
# Lets agents answer their mail. "tundish init gemini --remove" takes it back.
[[rule]]
toolName = "run_shell_command"
commandPrefix = ` + quotedList(in.commands()) + `
decision = "allow"
priority = 100
`)}
}

func geminiObstacles(p Place, in Inbox) []Finding {
	for _, p.Project = range []bool{false, true} {
		if gemini().hasRules(p, in) {
			return nil
		}
	}
	return []Finding{bad("an agent's answer may wait at a dialog: policies/tundish.toml does not allow the commands of tundish", "")}
}

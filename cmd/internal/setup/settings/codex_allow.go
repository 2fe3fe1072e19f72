package settings

import (
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

func codexPermissions() permissionRules {
	return permissionRules{
		shellVariables: []string{"CODEX_THREAD_ID"}, sandboxVariables: []string{"CODEX_SANDBOX", "CODEX_SANDBOX_NETWORK_DISABLED"},
		sandboxSetting: "sandbox_workspace_write.writable_roots or the permission profile", grants: codexGrants, obstacles: codexObstacles,
		files: func(p Place) (string, string) { return codexSettings(p), codexSettings(p) },
	}
}

func codexSettings(p Place) string {
	return filepath.Join(filepath.Dir(codex().Path(p)), "config.toml")
}

// codexGrants returns the settings that make the database's folder writable in the sandbox, and
// that add the MCP server for use in a read-only sandbox. It adds no rule for the commands: a rule
// would run them outside the sandbox, and would not match in a pipeline.
func codexGrants(p Place, in Inbox) (grants []grant) {
	var roots []string
	if in.Folder != "" {
		roots = []string{in.Folder}
		// A project's writable_roots replaces the user's, so a new list for a project starts with
		// the user's entries.
		user, _ := readCodexConfig(filepath.Join(codexHome(p), "config.toml"))
		project, _ := readCodexConfig(codexSettings(p))
		for _, root := range user.Sandbox.Roots {
			if p.Project && (project.Sandbox.Roots == nil || slices.Contains(project.Sandbox.Roots, root)) {
				roots = append(roots, root)
			}
		}
	}

	for _, root := range roots {
		grants = append(grants, listGrant(root, "sandbox_workspace_write", "writable_roots"))
	}
	grants = append(grants, codexProfileGrants(p, in.Folder)...) // the roots count again if Codex is started with --sandbox

	server := in.mcpServer("codex")
	server["env_vars"] = []string{host.NameVariable}
	server["tools"] = map[string]any{"unschedule": map[string]any{"approval_mode": "approve"}} // Codex asks before a tool that deletes
	return append(grants, grant{Addition: edit.Addition{Key: []string{"mcp_servers", "tundish"}, Table: server}})
}

func codexObstacles(p Place, in Inbox) (found []Finding) {
	var rootsIn, remedy string
	open, tools := false, codexPluginID(p) != ""
	for _, p := range []Place{p.ForUser(), p.ForProject()} {
		file := codexSettings(p)
		config, _ := readCodexConfig(file) // Codex itself refuses to start with a broken one
		if roots := config.Sandbox.Roots; roots != nil || !p.Project {
			open, rootsIn = p.rootsCover(roots, in.Folder), file
			if p.Project {
				remedy = "add the folder there"
			}
		}
		if server, ok := config.Servers["tundish"]; ok {
			tools = server.Enabled == nil || *server.Enabled
			if _, err := exec.LookPath(server.Command); !tools {
				found = append(found, Finding{Note, "mcp_servers.tundish in " + file + " is disabled", "set enabled to true"})
			} else if err != nil && server.Command != "" {
				found = append(found, bad("mcp_servers.tundish in "+file+" runs "+server.Command+", which is not a program", "correct its command"))
			}
		}
	}

	layers := codexLayers(p, true)
	chosen := codexSandboxChoice(layers)
	mode, setting := chosen.Mode, "sandbox_mode in "+chosen.path
	if chosen.Profile != "" {
		mode, setting = "", "default_permissions in "+chosen.path
	}
	readOnly := mode == "read-only" || chosen.Profile == codexReadOnly
	switch {
	case mode == "danger-full-access", chosen.Profile == codexFullAccess:
	case readOnly && tools:
		found = append(found, Finding{Note, setting + " is read-only, so agents answer only with the MCP tools", "for commands too, let them write in the workspace"})
	case readOnly:
		found = append(found, bad(setting+" is read-only, and there are no MCP tools to answer with", ""))
	case in.Folder == "" && !tools:
		found = append(found, bad("the sandbox keeps commands from the database, and there are no MCP tools", ""))
	case in.Folder == "":
	case chosen.Profile != "":
		found = append(found, codexProfileObstacles(p, layers, chosen, in.Folder)...)
		found = append(found, codexHiddenPaths(p, layers, chosen, in.Reads)...)
	case !open:
		found = append(found, bad("the sandbox stops an agent's answer: sandbox_workspace_write.writable_roots in "+rootsIn+" lacks "+in.Folder, remedy))
	}
	return found
}

package settings

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
)

// codex describes the settings of Codex CLI. Its hooks are in hooks.json. config.toml, next to it, lists the
// hooks that the user trusts.
func codex() Settings {
	return Settings{
		Host: host.Codex(), Start: "codex", standaloneFlag: "--no-daemon",
		hookFile: managedFile{
			location:    location{project: ".codex/hooks.json", variable: "CODEX_HOME", folder: ".codex", name: "hooks.json"},
			reorderNote: "Codex trusts a hook by its position, and your other hooks have moved: start codex and type /hooks to trust them again",
		},
		wakeEvents:        []string{"SessionStart"},
		permissions:       codexPermissions(),
		instructions:      instructionFiles{paths: codexInstructionPaths},
		plugin:            pluginSupport{enabledID: codexPluginID, checkHooksEnabled: checkCodexPluginTrust, removeCommand: "codex plugin remove"},
		checkHooksEnabled: checkCodexTrust,
		checkSwitches:     checkCodexSwitches,
		manualSteps:       codexManualSteps,
		versions: versionRange{folderVariable: "CODEX_HOME", needs: []need{
			{since: "0.149.0", without: "it lacks codex queue, so mail wakes no session", forWaking: true},
			{since: "0.124.0", without: "it runs no hooks by default"},
		}},
	}.withJSONHooks(jsonHooks{groups: true, typed: true, strict: true, endLimit: codexEndLimit})
}

func codexManualSteps(p Place) []string {
	steps := []string{
		"Codex skips a hook that you have not trusted, without a word: start codex and type /hooks to trust it." +
			" Any later edit of the hook ends the trust",
		"for one run without that: codex exec --dangerously-bypass-hook-trust",
	}
	if p.Project {
		steps = append(steps, fmt.Sprintf("a project's hooks also need [projects.%s] trust_level = \"trusted\" in %s",
			domain.JSON(p.Folder), filepath.Join(codexHome(p), "config.toml")))
	}
	return steps
}

// codexEndLimit is the longest time limit, in seconds, that Codex allows for a hook at EndEvent.
// Codex prints a warning if the file has a longer one.
const codexEndLimit = 3

func codexHome(p Place) string { return p.folder("CODEX_HOME", ".codex") }

// codexConfig is the part of config.toml about hooks and the sandbox.
type codexConfig struct {
	path string // of the file

	Profile  string                  `toml:"default_permissions"`
	Profiles map[string]codexProfile `toml:"permissions"`
	Mode     string                  `toml:"sandbox_mode"`
	Sandbox  struct {
		Roots []string `toml:"writable_roots"`
	} `toml:"sandbox_workspace_write"`
	Servers map[string]struct {
		Command string
		Enabled *bool
	} `toml:"mcp_servers"`
	Features struct {
		Hooks   *bool
		OldName *bool `toml:"codex_hooks"`
	}
	OnlyManagedHooks bool `toml:"allow_managed_hooks_only"` // counts only in requirements.toml
	Hooks            struct {
		State map[string]struct {
			Hash    string `toml:"trusted_hash"`
			Enabled *bool
		}
	}
	Plugins  map[string]struct{ Enabled *bool }
	Projects map[string]struct {
		Trust string `toml:"trust_level"`
	}
}

// brokenConfigError says that config.toml is not TOML.
type brokenConfigError struct {
	path string
	err  error
}

func (e *brokenConfigError) Error() string {
	place := e.path
	if syntax, ok := errors.AsType[*toml.DecodeError](e.err); ok {
		line, _ := syntax.Position()
		place += ":" + strconv.Itoa(line)
	}
	return place + " is not TOML: " + strings.TrimPrefix(e.err.Error(), "toml: ")
}

func readCodexConfig(path string) (config codexConfig, err error) {
	config.path = path
	f, err := readFile(path)
	if err != nil {
		return config, err
	}
	text := domain.TrimBOM(f.text)
	if err = toml.Unmarshal(text, &config); err != nil {
		// Only invalid syntax counts as broken. A value of an unexpected type may be valid for a
		// newer Codex.
		if syntax := toml.Unmarshal(text, new(map[string]any)); syntax != nil {
			return config, &brokenConfigError{path, syntax}
		}
	}
	return config, err
}

func codexSystemFolder(p Place) string {
	return p.systemFolder("/etc/codex", "/etc/codex", `C:\ProgramData\OpenAI\Codex`)
}

// codexLayers returns the system's configuration, the user's, the project's if withProject is true, and the
// administrator's. Later ones win.
func codexLayers(p Place, withProject bool) (layers []codexConfig) {
	files := []string{filepath.Join(codexSystemFolder(p), "config.toml"), codexSettings(p.ForUser())}
	if withProject {
		files = append(files, codexSettings(p.ForProject()))
	}
	for _, file := range slices.Compact(append(files, filepath.Join(codexSystemFolder(p), "managed_config.toml"))) {
		config, _ := readCodexConfig(file) // Codex itself refuses to start with a broken one
		layers = append(layers, config)
	}
	return layers
}

// trusts reports whether the user's configuration lets Codex read the files of a project.
func (c codexConfig) trusts(folder string) bool {
	return slices.ContainsFunc(withResolvedPath(folder), func(spelled string) bool { return c.Projects[spelled].Trust == "trusted" })
}

// hooksSwitch returns the key with which a file turns hooks on or off, or "" if it has none.
func (c codexConfig) hooksSwitch() (key string, on bool) {
	switch {
	case c.Features.Hooks != nil:
		return "features.hooks", *c.Features.Hooks
	case c.Features.OldName != nil:
		return "features.codex_hooks", *c.Features.OldName
	}
	return "", false
}

func checkCodexSwitches(p Place, _ bool) []Finding {
	required, _ := readCodexConfig(filepath.Join(codexSystemFolder(p), "requirements.toml"))
	if required.OnlyManagedHooks {
		return []Finding{bad("allow_managed_hooks_only in "+required.path+" is true, so that no hook of yours runs", askAdministrator)}
	}
	user, _ := readCodexConfig(codexSettings(p.ForUser())) // checkCodexTrust reports a broken one
	for _, config := range slices.Backward(append(codexLayers(p, user.trusts(p.Folder)), required)) {
		if key, on := config.hooksSwitch(); on {
			break
		} else if key != "" {
			return []Finding{bad(key+" in "+config.path+" is false, so that no hook runs", "set it to true")}
		}
	}
	return nil
}

func codexPluginID(p Place) string {
	config, _ := readCodexConfig(filepath.Join(codexHome(p), "config.toml")) // without it there are no plugins
	for id, plugin := range config.Plugins {
		if isPlugin(id) && (plugin.Enabled == nil || *plugin.Enabled) {
			return id
		}
	}
	return ""
}

// codexInstructionPaths returns the paths of AGENTS.md and AGENTS.override.md. The first path is
// the file that Codex reads: AGENTS.override.md if it contains some text, and AGENTS.md otherwise.
func codexInstructionPaths(p Place) []string {
	files := []string{filepath.Join(codexHome(p), "AGENTS.md"), filepath.Join(codexHome(p), "AGENTS.override.md")}
	if f, _ := readFile(files[1]); len(bytes.TrimSpace(f.text)) > 0 {
		slices.Reverse(files)
	}
	return files
}

package settings

import (
	"cmp"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// The permission profiles that are built into Codex. They cannot be changed, only extended.
const (
	codexWorkspace  = ":workspace"
	codexReadOnly   = ":read-only"
	codexFullAccess = ":danger-full-access"
)

// codexProfile is what one file says about a permission profile of Codex. The profile that
// default_permissions selects takes the place of sandbox_mode and of sandbox_workspace_write.
type codexProfile struct {
	Extends    string
	Filesystem map[string]any  // for each path, "write", "read" or "deny", or a table of the paths below it
	Roots      map[string]bool `toml:"workspace_roots"`
}

// codexSandboxChoice returns the last layer that chooses a profile or a mode. If a layer has both,
// its profile counts.
func codexSandboxChoice(layers []codexConfig) (chosen codexConfig) {
	for _, config := range layers {
		if config.Profile != "" || config.Mode != "" {
			chosen = config
		}
	}
	return chosen
}

// resolveCodexProfile merges what all layers say about a profile and about those that it extends. In the
// result, Extends is the built-in profile at the end of that chain, or "". defined is false if no
// layer defines the profile.
func resolveCodexProfile(layers []codexConfig, name string) (whole codexProfile, defined bool) {
	var parts []codexProfile // those that win come first
	for seen := map[string]bool{}; name != "" && !strings.HasPrefix(name, ":") && !seen[name]; {
		seen[name] = true
		parent := ""
		for _, config := range slices.Backward(layers) {
			if part, ok := config.Profiles[name]; ok {
				parts = append(parts, part)
				parent = cmp.Or(parent, part.Extends)
			}
		}
		name = parent
	}

	whole = codexProfile{Extends: name, Filesystem: map[string]any{}, Roots: map[string]bool{}}
	for _, part := range slices.Backward(parts) {
		maps.Copy(whole.Filesystem, part.Filesystem)
		maps.Copy(whole.Roots, part.Roots)
	}
	return whole, len(parts) > 0
}

// accessTo returns what a resolved profile says about a path, such as "write", or nil if it does not cover
// the path. The entry with the longest path decides.
func (c codexProfile) accessTo(p Place, target string) (granted any) {
	access := map[string]any{}
	if minimal := c.Filesystem[":minimal"]; minimal != nil && runtime.GOOS == "linux" { // on a Mac it covers far less
		access = map[string]any{"/usr": minimal, "/etc": minimal, "/nix/store": minimal}
	}
	add := func(path string, entry any) {
		below, isTable := entry.(map[string]any)
		if !isTable {
			below = map[string]any{".": entry}
		}
		for name, value := range below {
			access[filepath.Join(p.expandHome(path), name)] = value
		}
	}
	for root, on := range c.Roots {
		if on && c.Extends == codexWorkspace {
			add(root, "write")
		}
		if entry, ok := c.Filesystem[":workspace_roots"]; on && ok {
			add(root, entry)
		}
	}
	for path, entry := range c.Filesystem {
		add(path, entry)
	}

	granted, longest := c.Filesystem[":root"], ""
	if granted == nil && (c.Extends == codexWorkspace || c.Extends == codexReadOnly) {
		granted = "read"
	}
	for path, value := range access {
		if len(path) > len(longest) && p.rootsCover([]string{path}, target) {
			granted, longest = value, path
		}
	}
	return granted
}

// codexProfileGrants returns the entry that makes a folder writable in the selected profile, if that is one
// of the user's own. For the user's file it ignores the project's choice, because Codex does not start
// with a profile in its files while none is selected.
func codexProfileGrants(p Place, folder string) []grant {
	layers := codexLayers(p, p.Project)
	name := codexSandboxChoice(layers).Profile
	if _, defined := resolveCodexProfile(layers, name); !defined || folder == "" {
		return nil
	}
	g := listGrant("write", "permissions", name, "filesystem", folder)
	g.Single = true
	return []grant{g}
}

// codexProfileObstacles returns a finding if the profile that a layer has chosen keeps commands from writing
// to a folder.
func codexProfileObstacles(p Place, layers []codexConfig, chosen codexConfig, folder string) []Finding {
	profile, defined := resolveCodexProfile(layers, chosen.Profile)
	if profile.accessTo(p, folder) == "write" {
		return nil
	}
	what := "the sandbox stops an agent's answer: the permission profile " + chosen.Profile + ", which default_permissions in " +
		chosen.path + " selects, cannot write to " + folder
	entry := domain.JSON(folder) + ` = "write"`
	_, hasOwnEntry := profile.Filesystem[folder]
	chosenByProject := chosen.path == codexSettings(p.ForProject()) && chosen.path != codexSettings(p.ForUser())
	switch {
	case !defined:
		return []Finding{bad(what, `select a profile of your own, such as "dev", with the table [permissions.dev] and the lines extends = "`+
			codexWorkspace+`" and filesystem.`+entry)}
	case hasOwnEntry, chosenByProject && !p.Project: // --allow does not help
		return []Finding{bad(what, "write "+entry+" into the table filesystem of that profile")}
	}
	return []Finding{bad(what, "")}
}

// codexHiddenPaths returns a finding if the profile that a layer has chosen keeps commands from reading some of
// the paths. --allow does not uncover them, because they may hold what the user meant to hide.
func codexHiddenPaths(p Place, layers []codexConfig, chosen codexConfig, paths []string) []Finding {
	profile, _ := resolveCodexProfile(layers, chosen.Profile)
	var entries []string
	for _, path := range paths {
		if access := profile.accessTo(p, path); access != "read" && access != "write" {
			entries = append(entries, domain.JSON(path)+` = "read"`)
		}
	}
	if entries == nil {
		return nil
	}
	what := "the sandbox stops an agent's answer: the permission profile " + chosen.Profile + " in " + chosen.path + " hides files of tundish"
	return []Finding{bad(what, "write "+strings.Join(entries, " and ")+" into the table filesystem of that profile")}
}

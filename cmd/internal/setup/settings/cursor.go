package settings

import "github.com/tundish-go/tundish/cmd/internal/host"

// cursor describes the settings of Cursor, from its documentation.
func cursor() Settings {
	return Settings{
		Host: host.Cursor(), Start: "cursor-agent",
		hookFile: managedFile{location: location{project: ".cursor/hooks.json", folder: ".cursor", name: "hooks.json"}},
	}.withJSONHooks(jsonHooks{version: true})
}

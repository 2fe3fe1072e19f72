package login

import (
	"cmp"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// Servers returns the servers at which a forge's tool is logged in, as watch.hosts would list them. Of several
// logins at one host, the first counts. Without the tool, there are none.
func Servers(ctx context.Context, lookup searchpath.Lookup, forge forges.Forge, getenv func(string) string) forges.Servers {
	ctx, cancel := context.WithTimeout(ctx, toolTimeout)
	defer cancel()
	found := forges.Servers{}
	for _, login := range toolLogins(ctx, lookup, forge, getenv) {
		name := forges.HostOf(login.server)
		if found.Watches(name) || !forges.IsValidServerName(name) {
			continue
		}
		entry := forge.Entry(name, login.apiBase)
		token, _ := askTool(ctx, lookup, forges.Servers{name: entry}.Server(name), getenv) // a tool also lists servers without a login
		if token.Value != "" {
			found[name] = entry
		}
	}
	return found
}

// ServerOfSSHHost returns the server for which a forge's tool has a host as its ssh_host, or "" (WATCH-18.7).
func ServerOfSSHHost(ctx context.Context, lookup searchpath.Lookup, host string, getenv func(string) string) string {
	ctx, cancel := context.WithTimeout(ctx, toolTimeout)
	defer cancel()
	for _, forge := range forges.Listable() {
		for _, login := range toolLogins(ctx, lookup, forge, getenv) {
			if name := forges.HostOf(login.server); host != "" && forges.HostOf(login.sshHost) == host && forges.IsValidServerName(name) {
				return name
			}
		}
	}
	return ""
}

// toolLogin is a server that a tool knows. apiBase is the address below which it has its API.
type toolLogin struct{ server, apiBase, sshHost string }

func toolLogins(ctx context.Context, lookup searchpath.Lookup, forge forges.Forge, getenv func(string) string) []toolLogin {
	return append(printedLogins(ctx, lookup, forge, getenv), storedLogins(forge, getenv)...)
}

func printedLogins(ctx context.Context, lookup searchpath.Lookup, forge forges.Forge, getenv func(string) string) (logins []toolLogin) {
	if forge.Logins.Arguments == nil {
		return nil
	}
	var printed []struct {
		URL     string
		SSHHost string `json:"ssh_host"`
	}
	out, _ := child.Output(Tool(ctx, lookup, forge, getenv, forge.Logins.Arguments...), time.Second)
	_ = json.Unmarshal(out, &printed) // a tool that fails has no login
	for _, login := range printed {
		logins = append(logins, toolLogin{login.URL, login.URL, login.SSHHost})
	}
	return logins
}

// storedLogins returns the hosts in the tool's configuration. It decodes none of their tokens.
func storedLogins(forge forges.Forge, getenv func(string) string) (logins []toolLogin) {
	if forge.Logins.Folder == "" {
		return nil
	}

	var file struct{ Hosts yaml.Node }
	_ = yaml.Unmarshal(readToolConfiguration(forge.Logins, getenv), &file) // the tool could not read it either

	for i := 0; i+1 < len(file.Hosts.Content); i += 2 {
		var host struct {
			APIHost   string `yaml:"api_host"`
			Protocol  string `yaml:"api_protocol"`
			SSHHost   string `yaml:"ssh_host"`
			Subfolder string
		}
		name := file.Hosts.Content[i].Value
		_ = file.Hosts.Content[i+1].Decode(&host) // the defaults apply

		base := cmp.Or(host.Protocol, "https") + "://" + cmp.Or(host.APIHost, name) + "/" + strings.Trim(host.Subfolder, "/")
		logins = append(logins, toolLogin{name, base, host.SSHHost})
	}
	return logins
}

// readToolConfiguration returns the first configuration in the places where the tool looks, or nil.
func readToolConfiguration(list forges.LoginList, getenv func(string) string) []byte {
	folders := []string{getenv(list.FolderVariable)}
	if folders[0] == "" {
		home, _ := os.UserHomeDir()
		system, _ := os.UserConfigDir()
		for _, base := range []string{filepath.Join(home, ".config"), getenv("XDG_CONFIG_HOME"), getenv("LOCALAPPDATA"), system} {
			folders = append(folders, filepath.Join(base, list.Folder))
		}
	}
	return readFirst(folders, "config.yml")
}

// readFirst returns the content of a file in the first of some folders that has it, or nil.
func readFirst(folders []string, name string) []byte {
	for _, folder := range folders {
		if !filepath.IsAbs(folder) { // its variable is not set, and a repository's files must not count
			continue
		}
		if text, err := os.ReadFile(filepath.Join(folder, name)); err == nil {
			return text
		}
	}
	return nil
}

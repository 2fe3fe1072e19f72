package login

import (
	"context"
	"maps"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain/forges"
)

// OtherAccounts returns the names of the accounts at a server that the forge's tool has besides the active one. Only gh
// has such accounts. They are read from its configuration, because gh auth status would contact the server.
func OtherAccounts(server forges.Server, getenv func(string) string) []string {
	_, others := Accounts(server, getenv)
	return others
}

// Accounts returns the name of the active account, or "", together with [OtherAccounts].
func Accounts(server forges.Server, getenv func(string) string) (active string, others []string) {
	if server.Token.AccountFlag == "" {
		return "", nil
	}
	var hosts map[string]struct {
		User  string
		Users map[string]struct{}
	}
	folders := []string{
		getenv("GH_CONFIG_DIR"), filepath.Join(getenv("XDG_CONFIG_HOME"), "gh"), filepath.Join(getenv("AppData"), "GitHub CLI"),
		filepath.Join(getenv("HOME"), ".config", "gh"),
	}
	_ = yaml.Unmarshal(readFirst(folders, "hosts.yml"), &hosts) // the tool could not read it either
	host := hosts[server.Name]
	delete(host.Users, host.User)
	return host.User, slices.Sorted(maps.Keys(host.Users))
}

// FindFor is like [Find], for one of [OtherAccounts]. An empty account means the active one.
func FindFor(ctx context.Context, lookup searchpath.Lookup, server forges.Server, account string, getenv func(string) string) (Token, error) {
	if account != "" {
		server.Token.Query.Arguments = append(slices.Clip(server.Token.Query.Arguments), server.Token.AccountFlag+"="+account)
	}
	return Find(ctx, lookup, server, getenv)
}

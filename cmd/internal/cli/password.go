package cli

import (
	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// passwordSource returns a function that reads a database's password from the configuration on each
// call, so that a long-running process notices when the password changes. It returns nil unless the
// configuration has a password and names exactly this database, so that the password is never sent
// to another server (SRV-1, SRV-3).
func (env *Env) passwordSource(database string) func() string {
	first, _, err := env.Configuration()
	if err != nil || first.Password == "" || first.Database != database {
		return nil
	}
	return config.Follow(first, env.global.config, home.Folder).Password
}

package cli

import (
	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// passwordSource returns a function that reads the current password for a database from the
// configuration, so that a long-running process sees a changed one. It returns nil unless the
// configuration has a password and names exactly this database, so no other server ever gets the
// password (SRV-1, SRV-3).
func (env *Env) passwordSource(database string) func() string {
	first, _, err := env.Configuration()
	if err != nil || first.Password == "" || first.Database != database {
		return nil
	}
	return config.Follow(first, env.global.config, home.Folder).Password
}

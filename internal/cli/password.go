package cli

import (
	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// passwordSource returns what reads the password of an address from the configuration, or nil if that
// has none for it. No other address gets it. A process that stays sees a new one (SRV-1, SRV-3).
func (env *Env) passwordSource(database string) func() string {
	first, _, err := env.Configuration()
	if err != nil || first.Password == "" || first.Database != database {
		return nil
	}
	return config.Follow(first, env.global.config, home.Folder).Password
}

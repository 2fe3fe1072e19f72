package cli

import (
	"os"

	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// owner names the configuration among all that use a database: by its machine and its path
// (RET-5).
func (env *Env) owner() string {
	host, _ := os.Hostname() // the path alone is still a name
	return host + ":" + config.Location(env.global.config, home.Folder)
}

package cli

import (
	"cmp"
	"path/filepath"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Configuration returns the configuration, and the database's path or address (CFG-1, CFG-2). It
// reads the file only on the first call.
func (env *Env) Configuration() (config.Config, string, error) {
	if c := &env.configuration; !c.read {
		c.settings, c.database, c.err = env.readConfiguration()
		c.read = true
	}
	return env.configuration.settings, env.configuration.database, env.configuration.err
}

// ConfigurationFile returns the path of the configuration, which need not exist.
func (env *Env) ConfigurationFile() (string, error) {
	return config.File(env.global.config, home.Folder)
}

func (env *Env) readConfiguration() (config.Config, string, error) {
	settings, err := config.Load(env.global.config, env.home)
	if err != nil {
		return settings, settings.Database, err
	}

	usesConfigured := env.global.database == "" && settings.Database != ""
	if usesConfigured {
		return settings, settings.Database, nil
	}
	if address.Is(env.global.database) {
		return settings, env.global.database, nil
	}
	path, err := UnderHome(cmp.Or(env.global.database, config.DefaultDatabase))
	return settings, path, err
}

// UnderHome replaces a leading ~/ with the user's home folder (CFG-3).
func UnderHome(path string) (string, error) { return config.UnderHome(path, home.Folder) }

// PrivateFolder returns the folder for this machine's files that belong to no database, such as
// secrets. It is the folder of the file in --config, or else that of the default database.
func (env *Env) PrivateFolder() (string, error) {
	path, err := UnderHome(cmp.Or(env.global.config, config.DefaultDatabase))
	return syspath.Dir(path), err
}

// LocalPath returns the path beside which this machine keeps its own files about a database, such
// as the lock files of sessions. For SQLite that is the database's path. For a server, it is a path
// in PrivateFolder.
func (env *Env) LocalPath(database string) string {
	if !address.Is(database) {
		return database
	}
	folder, _ := env.PrivateFolder() // without a home folder, it is the working directory
	return filepath.Join(folder, address.FileName(database))
}

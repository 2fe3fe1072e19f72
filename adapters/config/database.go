package config

import (
	"io/fs"

	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// readDatabase reads the key database, which is a path or a server's address. It removes the
// password from an address at once, so that nothing can show or store it by mistake (SRV-1).
func (c *Config) readDatabase(v value, home func() (string, error)) error {
	return readScalar(v, &c.Database, "", "a path", func(text string) (database string, err error) {
		if !address.Is(text) {
			return databasePath(text, v.file, home)
		}
		database, c.Password, err = address.CutPassword(text)
		return database, err
	})
}

// checkPasswordIsPrivate returns an error if the file has a password and other users have access to
// it.
func (c *Config) checkPasswordIsPrivate(root value, mode fs.FileMode) error {
	if c.Password == "" || !win.Shared(mode) {
		return nil
	}
	return root.child("database").errorf(
		"the address of the database has a password in it, and the file is open to other users (mode %o); "+
			"run chmod 600 on it, or move the password to ~/.pgpass or the file that PGPASSFILE names", mode.Perm())
}

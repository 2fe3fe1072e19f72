package cli

import (
	"os"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// The Python package keeps an address with a password out of the arguments of tundish rpc. It puts the address
// into clientDatabaseVariable, and gives clientDatabaseMark as --db. So the variable alone chooses no database,
// and a release that does not know it fails instead of opening the default inbox (PY-8.4).
const (
	clientDatabaseVariable = "TUNDISH_RPC_DATABASE"
	clientDatabaseMark     = "env://" + clientDatabaseVariable
)

// serverLogin is a password, and the only address to which it may be sent.
type serverLogin struct{ database, password string }

// readClientDatabase replaces clientDatabaseMark in --db with the client's database, and sets its password aside.
func (env *Env) readClientDatabase() error {
	if env.global.database != clientDatabaseMark {
		return nil
	}
	database := env.Getenv(clientDatabaseVariable)
	if database == "" {
		return Usage("if a script starts tundish, let it pass that variable on", "the database's address is missing from %s", clientDatabaseVariable)
	}

	if address.Is(database) {
		rest, password, err := address.CutPassword(database)
		if err != nil {
			return err
		}
		database = rest
		env.clientLogin = serverLogin{database: rest, password: password}
	}
	env.global.database = database

	if env.Net == nil {
		return nil // tundish-net has yet to read the variable
	}
	return os.Unsetenv(clientDatabaseVariable) // so that programs that we start do not inherit it
}

// passwordSource returns a function that reads a database's password from the configuration on each
// call, so that a long-running process notices when the password changes. It returns nil unless the
// configuration has a password and names exactly this database, so that the password is never sent
// to another server (SRV-1, SRV-3). A password that the client of tundish rpc has given for this database comes first.
func (env *Env) passwordSource(database string) func() string {
	if login := env.clientLogin; login.password != "" && login.database == database {
		return func() string { return login.password }
	}

	first, _, err := env.Configuration()
	if err != nil || first.Password == "" || first.Database != database {
		return nil
	}
	return config.Follow(first, env.global.config, home.Folder).Password
}

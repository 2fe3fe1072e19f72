package db

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"runtime"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// passfile describes libpq's password file. Messages show name, such as "~/.pgpass", because path
// could reveal the user's name.
type passfile struct {
	path, name string
	missing    bool
	exposed    bool // other users can read the file, so it is ignored, as psql does
}

// findPassfile locates the password file as libpq does. A hook's environment may lack HOME. In that
// case the account's home folder is used, as it is for the configuration.
func findPassfile(query url.Values) passfile {
	if runtime.GOOS == "windows" || query.Has("service") || os.Getenv("PGSERVICE") != "" {
		return passfile{name: "the password file"} // pgx finds the file itself
	}

	f := passfile{path: query.Get("passfile"), name: "the passfile of the address"}
	if f.path == "" {
		f.path, f.name = os.Getenv("PGPASSFILE"), "the file that PGPASSFILE names"
	}
	if f.path == "" {
		homeFolder, err := os.UserHomeDir()
		if err != nil {
			homeFolder, _ = home.Folder()
		}
		f.path, f.name = filepath.Join(homeFolder, ".pgpass"), "~/.pgpass"
	}

	info, err := os.Stat(f.path)
	f.missing = err != nil
	f.exposed = err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o077 != 0
	return f
}

// addToQuery sets the passfile parameter so that pgx reads this file, or no file if this one is
// exposed.
func (f passfile) addToQuery(query url.Values) {
	if f.exposed {
		query.Set("passfile", os.DevNull)
	} else if f.path != "" {
		query.Set("passfile", f.path)
	}
}

// UsePassword sets a function that returns the password for each new connection. Call it before any
// other method.
func (db *DB) UsePassword(password func() string) { db.location.password = password }

func (loc *location) passwordFromCallback() string {
	if loc.password == nil {
		return ""
	}
	return loc.password()
}

// passwordProblem explains a rejected password: where the password came from, or why there was
// none.
func (loc *location) passwordProblem() problem {
	host := loc.config.Host
	if network, _ := pgconn.NetworkAddress(host, loc.config.Port); network == "unix" {
		host = "localhost"
	}
	place, file := fmt.Sprintf("%s:%d:%s", host, loc.config.Port, loc.config.Database), loc.passfile

	cause, remedy := "there is no line for "+place+" and the user in "+file.name, "add it, or correct the address"
	switch {
	case loc.passwordFromCallback() != "":
		cause, remedy = "the server does not accept the user with the password in the configuration or the given address", "correct one of them"
	case loc.config.Password != "" && os.Getenv("PGPASSWORD") != "":
		cause, remedy = "the server does not accept the user with the password in PGPASSWORD", "correct one of them"
	case loc.config.Password != "":
		cause, remedy = "the server does not accept the user with the password for "+place+" in "+file.name, "correct one of them"
	case file.exposed:
		cause, remedy = "others may read "+file.name+", so its passwords are not used", "run chmod 600 on it"
	case file.missing:
		cause, remedy = "the server wants a password, and "+file.name+" does not exist", "write HOST:PORT:DATABASE:USER:PASSWORD into it, and run chmod 600 on it"
	}

	if !loc.userChosen {
		remedy = "name the user in the address, as in postgres://USER@HOST/DATABASE; then " + remedy
	}
	return problem{domain.Denied, cause, remedy}
}

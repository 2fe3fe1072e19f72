package db

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// maxSchemaBytes is the length of the longest schema name. PostgreSQL truncates longer names, so
// two inboxes could end up in one schema (PG-12).
const maxSchemaBytes = 63

// connectTimeout is the longest time that a server may take to accept a connection (PG-4).
const connectTimeout = 10 * time.Second

// location is a parsed address: the server, the schema, and the sources of the password.
type location struct {
	config *pgx.ConnConfig
	schema string
	label  string // the address for messages, without user or password (PG-13)

	maxConnections int

	address    string // as it was given; parsed again to pick up a changed password
	passfile   passfile
	password   func() string // optional; takes precedence over libpq's sources
	userChosen bool          // the address or the environment names a user or a service
}

// parseAddress parses an address such as postgres://host/database?schema=team. The schema parameter
// is ours. The rest of the address, the environment, service files and password files work as in
// libpq.
func parseAddress(text string) (*location, error) {
	if err := address.Check(text); err != nil {
		return nil, err
	}
	schema, rest := address.Schema(text)
	if err := checkSchema(schema); err != nil {
		return nil, err
	}
	u, err := url.Parse(rest)
	if err != nil {
		return nil, invalidAddress("the address of the database cannot be read", "write postgres://HOST/DATABASE?schema=NAME")
	}
	query, err := readParameters(u.RawQuery)
	if err != nil {
		return nil, err
	}

	loc := &location{schema: schema, label: address.Label(text), address: text, passfile: findPassfile(query)}
	if loc.maxConnections, err = parseMaxConnections(address.Parameter(text, "pool_max_conns")); err != nil {
		return nil, err
	}
	userInAddress := u.User != nil || query.Has("user") || query.Has("service")
	userInEnvironment := os.Getenv("PGUSER") != "" || os.Getenv("PGSERVICE") != ""
	loc.userChosen = userInAddress || userInEnvironment
	loc.passfile.addToQuery(query)
	loc.config, err = parseConfig(*u, query)
	return loc, err
}

// parseMaxConnections reads the value of pool_max_conns, which may be empty.
func parseMaxConnections(value string) (int, error) {
	if value == "" {
		return defaultMaxConnections, nil
	}
	limit, err := strconv.Atoi(value)
	if err != nil || limit < 1 {
		return 0, invalidAddress(fmt.Sprintf("pool_max_conns is %q, and must be a whole number of at least 1", domain.Shorten(value)),
			fmt.Sprintf("correct it, or take it out to allow %d connections", defaultMaxConnections))
	}
	return limit, nil
}

func checkSchema(name string) error {
	const remedy = "name another one with ?schema=NAME"
	switch {
	case len(name) > maxSchemaBytes:
		return invalidAddress(fmt.Sprintf("the name of the schema %q has %d bytes, and PostgreSQL keeps %d", domain.Shorten(name), len(name), maxSchemaBytes), remedy)
	case strings.ContainsRune(name, 0), strings.HasPrefix(name, "pg_"), name == "information_schema":
		return invalidAddress(fmt.Sprintf("the schema %q belongs to PostgreSQL", name), remedy)
	}
	return nil
}

func invalidAddress(text, remedy string) error {
	return &domain.Error{Code: domain.Invalid, Text: text, Remedy: remedy}
}

// parseConfig builds the pgx configuration for an address. Unless the user has chosen an sslmode, a
// server on another machine must present a valid certificate for its name (PG-13).
func parseConfig(u url.URL, query url.Values) (*pgx.ConnConfig, error) {
	u.Path = cmp.Or(u.Path, "/") // without a host and a path, String omits the //, by which pgx recognizes a URL
	read := func() (*pgx.ConnConfig, error) {
		u.RawQuery = encodeParameters(query)
		config, err := pgx.ParseConfig(u.String())
		if file, ok := errors.AsType[*fs.PathError](err); ok {
			return nil, invalidAddress(fmt.Sprintf("the address of the database cannot be used: %s: %v", win.Quote(file.Path), file.Err), "correct that path in the address or in the PG… variable")
		}
		if err != nil { // pgx's message is dropped, because it may contain the user name
			return nil, invalidAddress("the address of the database cannot be used", "check its host, its port, its parameters, and the files that it and the PG… variables name")
		}
		return config, applyRemainingParameters(config)
	}

	config, err := read()
	if err != nil {
		return nil, err
	}
	modeChosen := query.Has("sslmode") || os.Getenv("PGSSLMODE") != ""
	if !modeChosen && prefersTLSToRemoteHost(config) {
		query.Set("sslmode", "verify-full")
		if config, err = read(); err != nil {
			return nil, err
		}
	}

	if config.ConnectTimeout <= 0 || config.ConnectTimeout > connectTimeout {
		config.ConnectTimeout = connectTimeout
	}
	if config.RuntimeParams["application_name"] == "" {
		config.RuntimeParams["application_name"] = "tundish"
	}

	// Each query takes one round trip, and pgx prepares no statements on its own, because that
	// fails behind a connection pooler (PG-9).
	config.DefaultQueryExecMode = pgx.QueryExecModeExec
	config.StatementCacheCapacity, config.DescriptionCacheCapacity = 0, 0
	return config, nil
}

// prefersTLSToRemoteHost reports whether config uses sslmode=prefer for a server on another
// machine. That is libpq's default: use TLS if the server offers it, and don't verify the
// certificate. pgx represents the mode as two attempts on the same server, first with TLS and then
// without.
func prefersTLSToRemoteHost(config *pgx.ConnConfig) bool {
	previous := pgconn.FallbackConfig{Host: config.Host, Port: config.Port, TLSConfig: config.TLSConfig}
	for _, next := range config.Fallbacks {
		sameServer := next.Host == previous.Host && next.Port == previous.Port
		fallsBackToPlaintext := previous.TLSConfig != nil && next.TLSConfig == nil
		if sameServer && fallsBackToPlaintext && !isLocalHost(next.Host) {
			return true
		}
		previous = *next
	}
	return false
}

// isLocalHost reports whether host is a Unix socket directory, "localhost" or a loopback address.
func isLocalHost(host string) bool {
	if filepath.IsAbs(host) || host == "localhost" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback()
}

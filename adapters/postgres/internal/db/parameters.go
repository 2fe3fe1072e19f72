package db

import (
	"crypto/tls"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/domain"
)

// appliedParameters returns the names of the connection parameters that tundish honours in the same
// way as libpq.
func appliedParameters() []string {
	return []string{
		"host", "port", "user", "dbname", "passfile", "service", "servicefile", "connect_timeout", "application_name", "options",
		"ssl", "sslmode", "sslrootcert", "sslcert", "sslcertmode", "sslkey", "sslsni", "sslnegotiation", minTLS, maxTLS, "gssencmode",
		"channel_binding", "require_auth", "target_session_attrs", "krbsrvname", "min_protocol_version", "max_protocol_version",
	}
}

// ignoredParameters returns the libpq parameters that are accepted but have no effect, because the
// store chooses these settings itself. None of them makes a connection more secure.
func ignoredParameters() []string {
	return []string{
		"keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count", "tcp_user_timeout",
		"client_encoding", "fallback_application_name", "load_balance_hosts", "sslcompression",
	}
}

const minTLS, maxTLS = "ssl_min_protocol_version", "ssl_max_protocol_version"

// readParameters decodes the query of an address as libpq does, where + is not a space. It rejects
// unknown names. pgx would pass them to the server as settings, and a misspelled "schema" would
// select the default schema (PG-13).
func readParameters(raw string) (url.Values, error) {
	query, err := url.ParseQuery(strings.NewReplacer("+", "%2B", ";", "%3B").Replace(raw))
	if err != nil {
		return nil, invalidAddress("the parameters in the address of the database cannot be read", "write %25 for a percent sign")
	}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if !slices.Contains(appliedParameters(), name) && !slices.Contains(ignoredParameters(), name) {
			return nil, invalidAddress(fmt.Sprintf("the address of the database has the unknown parameter %q", domain.Shorten(name)),
				"correct it or take it out; tundish docs postgres lists those that tundish supports")
		}
	}
	return query, nil
}

func encodeParameters(query url.Values) string {
	return strings.ReplaceAll(query.Encode(), "+", "%20")
}

// applyRemainingParameters handles the libpq parameters that pgx does not know, and removes them so
// that pgx does not send them to the server as settings. They may come from the address or from a
// service file.
func applyRemainingParameters(config *pgx.ConnConfig) error {
	rest := config.RuntimeParams
	if mode := rest["gssencmode"]; mode != "" && mode != "disable" && mode != "prefer" {
		return invalidAddress(fmt.Sprintf("gssencmode is %q, and tundish cannot encrypt with GSSAPI", domain.Shorten(mode)), "take it out, and use TLS")
	}
	if value, ok := rest["ssl"]; ok { // pgx has already consumed ssl=true
		return invalidAddress(fmt.Sprintf("ssl is %q, and can only be true", domain.Shorten(value)), "use sslmode instead")
	}

	versions := map[string]uint16{"": 0, "tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13}
	lowest, knownLowest := versions[strings.ToLower(rest[minTLS])]
	highest, knownHighest := versions[strings.ToLower(rest[maxTLS])]
	lowest = max(lowest, tls.VersionTLS12)
	emptyRange := highest != 0 && highest < lowest
	if !knownLowest || !knownHighest || emptyRange {
		return invalidAddress(fmt.Sprintf("%s %q and %s %q allow no version of TLS", minTLS, domain.Shorten(rest[minTLS]), maxTLS, domain.Shorten(rest[maxTLS])),
			"use TLSv1.2 or TLSv1.3")
	}
	limit := func(c *tls.Config) {
		if c != nil {
			c.MinVersion, c.MaxVersion = lowest, highest
		}
	}
	limit(config.TLSConfig)
	for _, host := range config.Fallbacks {
		limit(host.TLSConfig)
	}

	for _, name := range append(ignoredParameters(), "gssencmode", minTLS, maxTLS) {
		delete(rest, name)
	}
	return nil
}

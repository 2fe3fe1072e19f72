package db

import (
	"context"
	"crypto/tls"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/adapters/postgres/internal/timeline"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// inspectServer reads the server's version and time, whether the current role may use the schema,
// the number and age of the old snapshots that hold back vacuum, and whether the activity of other
// roles is hidden. It needs no privileges. The role needs no right on the application's tables.
const inspectServer = `
SELECT current_setting('server_version'), (extract(epoch FROM clock_timestamp()) * 1000000)::bigint,
  coalesce((SELECT has_schema_privilege(n.oid, 'USAGE') AND coalesce((SELECT bool_and(
      has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE'))
      FROM pg_class AS c WHERE c.relnamespace = n.oid AND c.relkind = 'r' AND (c.relname = ANY(%[3]s)
        OR c.relname = 'line' AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = 'waits'))), has_schema_privilege(n.oid, 'CREATE'))
    FROM pg_namespace AS n WHERE n.nspname = %[1]s), has_database_privilege(current_database(), 'CREATE'))::int,
  (SELECT count(*) FROM pg_stat_activity WHERE %[2]s), coalesce((SELECT max(extract(epoch FROM clock_timestamp() - xact_start))::bigint FROM pg_stat_activity WHERE %[2]s), 0),
  (NOT pg_has_role('pg_read_all_stats', 'USAGE'))::int`

// oldSnapshots selects other sessions' transactions that have a snapshot and began more than five
// seconds ago.
const oldSnapshots = `backend_xmin IS NOT NULL AND pid <> pg_backend_pid() AND xact_start < clock_timestamp() - interval '5 seconds'`

const inspectTables = `
SELECT relname, pg_total_relation_size(relid), n_live_tup, n_dead_tup FROM pg_stat_all_tables
WHERE schemaname = %s ORDER BY 2 DESC, 1`

// Inspect implements [storage.Operated].
func (db *DB) Inspect(ctx context.Context) (s storage.Server, err error) {
	schema := Quote(db.location.schema)
	conn, _, err := db.start(ctx, "SELECT") // connect first, so that only the next round trip is timed
	if conn != nil {                        // even if the statement failed
		defer db.rollbackAndRelease(conn)
	}
	if err != nil {
		return s, db.describeError(ctx, "inspect", err)
	}

	begun := time.Now()
	server := fmt.Sprintf(inspectServer, schema, oldSnapshots, db.release.Tables())
	results, err := db.run(ctx, conn, responseTimeout, server+";"+fmt.Sprintf(inspectTables, schema))
	if err != nil {
		return s, db.describeError(ctx, "inspect", err)
	}
	middle := begun.Add(time.Since(begun) / 2)

	rights, err := db.run(ctx, conn, responseTimeout, db.release.MemberRights(Quote(db.Quoted())))
	if err != nil {
		return s, db.describeError(ctx, "inspect", err)
	}

	row := results[0][0]
	_, encrypted := conn.PgConn().Conn().(*tls.Conn)
	s = storage.Server{
		Version: row.Text(0), Ahead: time.UnixMicro(row.Int(1)).Sub(middle), Private: encrypted || isLocalHost(db.location.config.Host), Usable: row.Int(2) == 1,
		Readers: row.Int(3), Oldest: time.Duration(row.Int(4)) * time.Second, Hidden: row.Int(5) == 1, Roles: db.roleStatements(rights[0]),
	}
	for _, row := range results[1] {
		s.Tables = append(s.Tables, storage.Table{Name: row.Text(0), Bytes: row.Int(1), Rows: row.Int(2), Dead: row.Int(3)})
	}
	if _, err := db.run(ctx, conn, responseTimeout, timeline.Probe); isRefusedCall(err) {
		s.Warnings = append(s.Warnings, &domain.Error{
			Text:   "the server does not tell its timeline, so a failover goes unnoticed, and ids may then be given twice",
			Remedy: "let the role call pg_control_system, pg_current_wal_lsn and pg_walfile_name, or replicate synchronously",
		})
	}
	return s, nil
}

// roleStatements returns the SQL that creates an owner role and a member role for the schema. The
// roles are named after the schema, or after the default schema if their names would get too long.
// memberRights are the rows of schema.Release.MemberRights.
func (db *DB) roleStatements(memberRights []Row) []string {
	name := db.location.schema
	if len(name) > maxSchemaBytes-len("_member") {
		name = "tundish"
	}
	owner, member := pgx.Identifier{name + "_owner"}.Sanitize(), pgx.Identifier{name + "_member"}.Sanitize()
	schema := db.Quoted()

	statements := []string{
		"CREATE ROLE " + owner + " LOGIN",
		"CREATE ROLE " + member + " LOGIN",
		"GRANT " + owner + " TO CURRENT_USER", // the administrator of a hosted server is not a superuser
		"CREATE SCHEMA IF NOT EXISTS " + schema + " AUTHORIZATION " + owner,
		"GRANT USAGE ON SCHEMA " + schema + " TO " + member,
	}

	if hasInbox := len(memberRights) > 0; !hasInbox {
		return append(statements,
			"ALTER DEFAULT PRIVILEGES FOR ROLE "+owner+" IN SCHEMA "+schema+" GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO "+member)
	}
	for _, rights := range memberRights {
		statements = append(statements, "GRANT "+rights.Text(0)+" TO "+member)
	}
	return statements
}

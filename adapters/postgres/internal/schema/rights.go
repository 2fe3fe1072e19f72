package schema

// In this file, a parameter called schema is an SQL string with the schema's quoted name.

const currentSchema = "quote_ident(current_schema())"

// IsOwner returns an expression for whether the role has the rights of the tables' owner.
func IsOwner(schema string) string { return "pg_has_role(" + ownerOf(schema) + ", 'USAGE')" }

func ownerOf(schema string) string {
	return "(SELECT relowner FROM pg_class WHERE relname = 'tundish' AND relnamespace = to_regnamespace(" + schema + "))"
}

// ownObjects returns a WITH clause for our tables, types, routines and sequences, as far as the schema has them. The
// table line is ours only if lease has the trigger that fills it. The clause needs no right on the schema.
func (r Release) ownObjects(schema string) string {
	return `
WITH own AS MATERIALIZED (
  SELECT *, format('%s.%I%s', namespace::regnamespace, name, arguments) AS label FROM (
    SELECT oid, relname, relnamespace, relowner, relacl, CASE relkind WHEN 'S' THEN 'SEQUENCE' WHEN 'c' THEN 'TYPE' ELSE 'TABLE' END,
      relname = ANY(` + r.FirstTables() + `), NULL
    FROM pg_class AS c WHERE relkind IN ('r', 'S', 'c') AND (relname = ANY(` + r.relations() + `) OR relname = 'line' AND EXISTS (
      SELECT FROM pg_trigger JOIN pg_class AS l ON l.oid = tgrelid WHERE (tgname, l.relname, l.relnamespace) = ('join_line', 'lease', c.relnamespace)))
    UNION ALL
    SELECT oid, proname, pronamespace, proowner, proacl, 'ROUTINE', false,
      CASE WHEN count(*) OVER (PARTITION BY pronamespace, proname) > 1 THEN '(' || oidvectortypes(proargtypes) || ')' END
    FROM pg_proc WHERE proname = ANY(` + r.routines() + `)
  ) AS object (id, name, namespace, owner, acl, kind, is_first_table, arguments)
  WHERE namespace = to_regnamespace(` + schema + `))`
}

// ActAsOwner returns a statement after which a transaction has the role of the tables' owner. That role also gets what
// an administrator's process has created, since it could not change that otherwise.
func (r Release) ActAsOwner() string {
	return `
DO $owner$ DECLARE
  _owner name := pg_get_userbyid(` + ownerOf(currentSchema) + `);
  _object text;
BEGIN
  FOR _object IN ` + r.ownObjects(currentSchema) + `
    SELECT kind || ' ' || label FROM own WHERE pg_get_userbyid(owner) <> _owner AND pg_has_role(owner, 'USAGE')
  LOOP
    EXECUTE format('ALTER %s OWNER TO %I', _object, _owner);
  END LOOP;
  PERFORM set_config('role', _owner, true);
END $owner$`
}

// MemberRights returns a query for the rights that a new member needs, each as the words between GRANT and TO. It
// leaves out the routines and sequences that all roles may use, and has no rows unless the schema has an inbox.
func (r Release) MemberRights(schema string) string {
	return r.ownObjects(schema) + `
SELECT format('%s ON %s %s', rights, kind, string_agg(label, ', ' ORDER BY label))
FROM own JOIN (VALUES ('TABLE', 'SELECT, INSERT, UPDATE, DELETE'), ('ROUTINE', 'EXECUTE'), ('SEQUENCE', 'USAGE')) AS needed (kind, rights) USING (kind)
WHERE EXISTS (SELECT FROM own WHERE name = 'tundish') AND CASE kind
  WHEN 'ROUTINE' THEN NOT has_function_privilege('public', id, 'EXECUTE')
  WHEN 'SEQUENCE' THEN NOT has_sequence_privilege('public', id, 'USAGE')
  ELSE true END
GROUP BY kind, rights ORDER BY kind DESC`
}

// MissingGrants returns a query for the GRANT statements that roles lack in the current schema (PG-16.3). A role that
// may write all of [Release.FirstTables] needs all other objects too, and one that may read them needs what pg_dump
// reads. A role that was allowed to call the function that opens transactions needs the other functions.
//
// The second column is true if the role has those rights itself, and not from a group.
func (r Release) MissingGrants() string {
	return r.ownObjects(currentSchema) + `,
role AS MATERIALIZED (
  SELECT id, name FROM (SELECT oid, quote_ident(rolname) FROM pg_roles WHERE rolname !~ '^pg_' AND NOT rolsuper UNION ALL SELECT 0, 'PUBLIC') AS roles (id, name)
  WHERE has_table_privilege(id, 'tundish'::regclass, 'SELECT')),
writing (rights) AS (SELECT '{SELECT,INSERT,UPDATE,DELETE}'::text[]),
rule (held, kind, needed) AS (VALUES
  ((TABLE writing), 'TABLE', (TABLE writing)), ((TABLE writing), 'ROUTINE', '{EXECUTE}'), ((TABLE writing), 'SEQUENCE', '{USAGE}'),
  ('{SELECT}', 'TABLE', '{SELECT}'), ('{SELECT}', 'SEQUENCE', '{SELECT}')),
entitled AS (
  SELECT role.id, role.name, rule.kind, needed,
    bool_and(EXISTS (SELECT FROM aclexplode(acl) WHERE grantee = role.id AND privilege_type = privilege)) AS is_direct
  FROM role, rule, unnest(held) AS privilege, own WHERE is_first_table
  GROUP BY 1, 2, 3, 4 HAVING bool_and(has_table_privilege(role.id, own.id, privilege))
  UNION
  SELECT role.id, role.name, 'ROUTINE', '{EXECUTE}', true
  FROM pg_proc, aclexplode(proacl) JOIN role ON role.id = grantee AND role.id <> 0
  WHERE pg_proc.oid IN (to_regproc('tundish_open'), to_regprocedure('opening(text, integer, integer, text, text)')))
SELECT format('GRANT %s ON %s %s TO %s', string_agg(DISTINCT privilege, ', '), kind, string_agg(DISTINCT label, ', '), entitled.name), is_direct
FROM entitled JOIN own USING (kind), unnest(needed) AS privilege
WHERE NOT CASE kind
  WHEN 'TABLE' THEN has_table_privilege(entitled.id, own.id, privilege)
  WHEN 'SEQUENCE' THEN has_sequence_privilege(entitled.id, own.id, privilege)
  ELSE has_function_privilege(entitled.id, own.id, privilege) END
GROUP BY entitled.name, kind, is_direct ORDER BY entitled.name, kind`
}

// GrantMissing returns a statement that runs [Release.MissingGrants]. A role whose rights come from groups gets none,
// because it would keep them after it has left those.
func (r Release) GrantMissing() string {
	return `
DO $grants$ DECLARE
  _grant text;
BEGIN
  FOR _grant IN SELECT statement FROM (` + r.MissingGrants() + `) AS missing (statement, is_direct) WHERE is_direct LOOP
    EXECUTE _grant;
  END LOOP;
END $grants$`
}
